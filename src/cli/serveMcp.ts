/** Serves the tools for agents with the Model Context Protocol, on the standard streams. */
import { once } from 'node:events';
import { basename, resolve } from 'node:path';
import { Server } from '@modelcontextprotocol/server';
import { serveStdio } from '@modelcontextprotocol/server/stdio';
import { version } from '../../package.json';
import { agentsMayUse } from '../agents/agentAccess';
import { type AgentHost, callTool, ToolError } from '../agents/callTool';
import { toolDefinitions } from '../agents/toolList';
import { optionName, sourceWords } from '../capabilities/commandText';
import type { Source } from '../capabilities/source';
import type { ConnectionConfiguration } from '../report/connectionConfiguration';
import { shellWord } from '../report/etcdctlCommand';
import { connectionNamed } from '../sources/settings/connectionNamed';
import { makeConnectionId } from '../sources/settings/parseConnections';
import { OpenedSources } from './openedSources';
import type { Session } from './session';
import {
  connectionsAt,
  flagConnection,
  hasEndpoints,
  namesCluster,
  type SourceOptions,
  settingsConnection,
  settingsOf,
} from './sourceOptions';
import { UsageError } from './terminal';

/** Serves the tools until the client closes the input. */
export async function serveMcp(session: Session): Promise<void> {
  const { options, signal } = session;
  // The standard input carries the protocol, so the server cannot ask for passwords.
  const sources = new OpenedSources(options, { askSecret: async () => undefined }, signal);
  await session.cleanUp();
  const host = await hostOf(session, sources);
  const annotations = { readOnlyHint: true, openWorldHint: false };
  const definitions = (await toolDefinitions()).map(tool => ({ ...tool, annotations }));
  const served = serveStdio(() => {
    const server = new Server({ name: 'etcdscope', version }, { capabilities: { tools: {} } });
    server.setRequestHandler('tools/list', () => ({ tools: definitions as never }));
    server.setRequestHandler('tools/call', async ({ params }, { mcpReq }) => {
      const { text, isError } = await callTool(host, params.name, params.arguments, mcpReq.signal);
      return { content: [{ type: 'text', text }], isError };
    });
    return server;
  });
  await Promise.race([once(process.stdin, 'end'), once(process.stdin, 'close'), once(signal, 'abort')]);
  await served.close();
  await sources.close();
}

/** Returns the connections that the options name, or else those of VS Code. The settings are read again for each call. */
async function hostOf(session: Session, sources: OpenedSources): Promise<AgentHost> {
  const { options } = session;
  const { connection: names = [] } = options;
  await Promise.all(names.map(name => settingsConnection(name, options)));
  const files = filesOf(options);
  const isFromFlags = namesCluster(options) || (hasEndpoints(options) && files.length + names.length === 0);
  const own = [...(isFromFlags ? [await flagConnection(options, session.signal)] : []), ...files];
  const opened = new Map<string, Promise<Source>>();
  const encryptions = new Map<string, ReturnType<Session['atRestOf']>>();
  return {
    connections: async () => {
      if (!isFromFlags && files.length > 0 && names.length === 0) {
        return files;
      }
      const { connections, agentAccess } = await settingsOf(options);
      const excluded = connections.filter(each => !agentsMayUse(each, agentAccess));
      const named =
        own.length + names.length === 0 ? connections : names.flatMap(name => connectionNamed(connections, name) ?? []);
      const others = named.filter(each => !excluded.includes(each) && !own.some(({ id }) => id === each.id));
      const [flagged] = own;
      const isExcluded = isFromFlags && flagged && (await connectionsAt(flagged, excluded)).length > 0;
      return [...(isExcluded ? files : own), ...others];
    },
    open: configuration =>
      remembered(opened, configuration, async () => {
        const { file } = configuration;
        try {
          if (file) {
            return await sources.files([file.path, ...(file.kind === 'log' ? file.databases : [])]);
          }
          const isMain = isFromFlags ? own.includes(configuration) : names.length === 1;
          // The client is not read-only, because changes cannot be planned with such a client. No tool applies a plan.
          const source = await sources.cluster(configuration, { isReadOnly: false, isMain });
          // If the cluster is restored or replaced, the next call connects again.
          source.store?.history.onDidEnd(() => {
            opened.delete(JSON.stringify(configuration));
            encryptions.delete(JSON.stringify(source.configuration));
          });
          return source;
        } catch (error) {
          throw error instanceof UsageError ? new ToolError(error.message) : error;
        }
      }),
    atRestOf: source => remembered(encryptions, source.configuration, () => session.atRestOf(source)),
    commandFor: async configuration => {
      const flags = (['cacert', 'cert', 'key', 'settings', 'encryptionConfiguration'] as const).flatMap(name =>
        options[name] ? [`${optionName(name)}=${shellWord(resolve(options[name]))}`] : [],
      );
      const isOwn = own.includes(configuration);
      const user = isOwn && configuration.username ? [`--user=${shellWord(configuration.username)}`] : [];
      return [
        `node ${shellWord(process.argv[1] ?? '')}`,
        [...sourceWords(configuration, !isOwn), ...flags, ...user].join(' '),
      ];
    },
  };
}

/** Returns a connection for each file. Each write-ahead log is completed with the snapshots that match it. */
function filesOf({ snapshot = [], wal = [] }: SourceOptions): readonly ConnectionConfiguration[] {
  const databases = snapshot.map(path => resolve(path));
  const files = [
    ...databases.map(path => ({ kind: 'snapshot', path }) as const),
    ...wal.map(path => ({ kind: 'log', path: resolve(path), databases, logs: [] }) as const),
  ];
  const ids = new Set(['cluster']);
  return files.map(file => {
    const name = basename(file.path);
    const id = makeConnectionId(name, taken => ids.has(taken));
    ids.add(id);
    return { id, name, endpoints: [], file };
  });
}

/** Caches a result until the configuration of its connection changes. Failures are not cached. */
function remembered<T>(
  results: Map<string, Promise<T>>,
  configuration: ConnectionConfiguration,
  make: () => Promise<T>,
): Promise<T> {
  const id = JSON.stringify(configuration);
  const result = results.get(id) ?? make();
  results.set(id, result);
  result.catch(() => results.delete(id));
  return result;
}
