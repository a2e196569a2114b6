/** Serves the tools for agents with the Model Context Protocol, on the standard streams. */

import { once } from 'node:events';
import { readdir, stat } from 'node:fs/promises';
import { basename, join, resolve } from 'node:path';
import { Server } from '@modelcontextprotocol/server';
import { serveStdio } from '@modelcontextprotocol/server/stdio';
import { agentsMayUse, namedAccess } from '#agents/agentAccess';
import { describeTarget } from '#agents/agentPermissions';
import { type AgentHost, callTool, ToolError } from '#agents/callTool';
import { toolDefinitions } from '#agents/toolList';
import { optionName, sourceWords } from '#capabilities/commandText';
import type { Source } from '#capabilities/source';
import { presentItems } from '#core/base/collections';
import { shellWord } from '#core/base/shellQuoting';
import type { ConnectionConfiguration } from '#core/connections/connectionConfiguration';
import { version } from '#package.json';
import { matchCluster } from '#sources/protection/matchCluster';
import { connectionNamed } from '#sources/settings/connectionNamed';
import { makeConnectionId } from '#sources/settings/parseConnections';
import type { SettingsFile } from '#sources/settings/userSettings';
import { findAuditLog } from './diagnostics';
import { type OpenedSource, OpenedSources } from './openedSources';
import type { Session } from './session';
import { flagConnection, namesCluster, readSettings, type SourceOptions, settingsConnection } from './sourceOptions';
import { UsageError } from './terminal';

export interface McpOptions {
  readonly auditLog?: readonly string[];
  /** True if `--connection` only selects a connection, and does not allow it. */
  readonly allowedOnly?: boolean;
}

/** Serves the tools until the client closes the input. */
export async function serveMcp(
  session: Session,
  paths: readonly string[],
  { auditLog: auditLogs, allowedOnly = false }: McpOptions,
): Promise<void> {
  // An agent passes on the environment of whichever shell has started it.
  session.options = { ...session.options, ignoresVariables: true };
  session.reviewSettings();
  const { options, signal } = session;
  // The standard input carries the protocol, so the server cannot ask for passwords.
  const sources = new OpenedSources(options, { askSecret: async () => undefined }, signal);
  await session.cleanUp();
  const host: AgentHost = {
    ...(await createHost(session, sources, paths, allowedOnly)),
    auditLogOf: async (_source, signal) => auditLogs && findAuditLog(auditLogs, signal),
  };
  const annotations = { readOnlyHint: true, openWorldHint: false };
  const definitions = (await toolDefinitions()).map(tool => ({ ...tool, annotations }));
  // The transport closes without an event after a message that is too large.
  const broken = new AbortController();
  const served = serveStdio(
    () => {
      const server = new Server({ name: 'etcdscope', version }, { capabilities: { tools: {} } });
      server.setRequestHandler('tools/list', () => ({ tools: definitions as never }));
      server.setRequestHandler('tools/call', async ({ params }, { mcpReq }) => {
        const { text, isError } = await callTool(host, params.name, params.arguments, mcpReq.signal);
        return { content: [{ type: 'text', text }], isError };
      });
      return server;
    },
    {
      onerror: error => {
        if (/exceeded maximum size/.test(error.message)) {
          broken.abort();
        }
      },
    },
  );
  await Promise.race([
    once(process.stdin, 'end'),
    once(process.stdin, 'close'),
    once(signal, 'abort'),
    once(broken.signal, 'abort'),
  ]);
  await served.close();
  await sources.close();
  if (broken.signal.aborted) {
    throw new UsageError('The server has stopped, because its client sent a message that is too large.');
  }
}

/**
 * Returns the connections that the options name, or else those of VS Code. The settings are read again for each call.
 */
async function createHost(
  session: Session,
  sources: OpenedSources,
  paths: readonly string[],
  allowedOnly: boolean,
): Promise<Omit<AgentHost, 'auditLogOf'>> {
  const { options } = session;
  const { connection: names = [] } = options;
  const atStart = await Promise.all(names.map(name => settingsConnection(name, options)));
  // A name allows the address that it has now, and not one that is edited into the settings later.
  const allowedTargets = allowedOnly ? [] : atStart.map(describeTarget);
  const files = filesOf(options);
  const isFromFlags = namesCluster(options);
  const own = presentItems([isFromFlags && (await flagConnection(options, session.signal)), ...files]);
  const opened = new Map<string, Promise<{ readonly source: OpenedSource; readonly version: string }>>();
  const encryptions = new Map<string, ReturnType<Session['atRestOf']>>();
  const forget = (configuration: ConnectionConfiguration, source: Source) => {
    opened.delete(JSON.stringify(configuration));
    encryptions.delete(JSON.stringify(source.configuration));
  };
  const openNew = async (configuration: ConnectionConfiguration): Promise<OpenedSource> => {
    if (configuration.file) {
      return sources.files(pathsOf(configuration));
    }
    const isMain = isFromFlags ? own.includes(configuration) : names.length === 1;
    // The client is not read-only, because changes cannot be planned with such a client. No tool applies a plan.
    const source = await sources.cluster(configuration, {
      purpose: 'plan',
      isMain,
      isSaved: !own.includes(configuration),
    });
    // If the cluster is restored or replaced, the next call connects again.
    source.store?.history.onDidEnd(() => forget(configuration, source));
    return source;
  };
  const open = async (configuration: ConnectionConfiguration, mayRenew = true): Promise<Source> => {
    const version = (await Promise.all(pathsOf(configuration).map(contentVersion))).join();
    const entry = await remembered(opened, configuration, async () => ({
      source: await openNew(configuration),
      version,
    }));
    if (entry.version !== version && mayRenew) {
      // A nightly backup has replaced the file, for example.
      forget(configuration, entry.source);
      await entry.source.close();
      return open(configuration, false);
    }
    // A denied read shows that a permission was removed, but nothing shows that one was added.
    if (entry.source.readable?.knownParts) {
      await entry.source.readable.parts();
    }
    return entry.source;
  };
  const diagnosed = [...paths, ...(options.wal ?? []), ...(options.snapshot ?? [])];
  return {
    ...(diagnosed.length > 0 && {
      diagnostics: async signal =>
        (await import('#sources/diagnostics/index')).gatherDiagnostics({ paths: diagnosed }, { signal }),
    }),
    connections: async () => {
      if (!isFromFlags && diagnosed.length > 0 && names.length === 0) {
        return { connections: files, namedAtStart: files, files: [] };
      }
      const { connections, agentAccess, path, files: all } = await readSettings(options);
      const named =
        own.length + names.length === 0 ? connections : names.flatMap(name => connectionNamed(connections, name) ?? []);
      const others = named.filter(each => agentsMayUse(each, agentAccess) && !own.some(({ id }) => id === each.id));
      const isAllowed = isFromFlags && (await isFlagClusterAllowed(own[0] as ConnectionConfiguration, all));
      return {
        connections: [...(isAllowed ? own : files), ...others],
        namedAtStart: [...own, ...others.filter(each => allowedTargets.includes(describeTarget(each)))],
        agentAccess,
        settingsPath: path && resolve(path),
        files: all,
      };
    },
    open: configuration =>
      open(configuration).catch((error: unknown) => {
        throw error instanceof UsageError ? new ToolError(error.message) : error;
      }),
    atRestOf: source => remembered(encryptions, source.configuration, () => session.atRestOf(source)),
    commandFor: async configuration => {
      const flags = (['cacert', 'cert', 'key', 'settings', 'encryptionConfiguration'] as const).flatMap(name =>
        options[name] ? [`${optionName(name)}=${shellWord(resolve(options[name]))}`] : [],
      );
      const isOwn = own.includes(configuration);
      const user = isOwn && configuration.username ? [`--user=${shellWord(configuration.username)}`] : [];
      return [ownCommand(), [...sourceWords(configuration, !isOwn), ...flags, ...user].join(' ')];
    },
  };
}

/**
 * Returns false if settings allow only the connections that they name, and none of those leads to the cluster of the
 * options.
 */
async function isFlagClusterAllowed(
  cluster: ConnectionConfiguration,
  files: readonly SettingsFile[],
): Promise<boolean> {
  const named = files.flatMap(({ entries, agentAccess }) => entries.filter(each => namedAccess(each, agentAccess)));
  return (
    files.every(({ agentAccess }) => agentsMayUse({ ...cluster, id: '', name: '' }, agentAccess)) ||
    (await matchCluster(cluster, named)).same.length > 0
  );
}

function pathsOf({ file }: ConnectionConfiguration): readonly string[] {
  return file ? [file.path, ...(file.kind === 'log' ? file.databases : [])] : [];
}

/** The maximum number of files that are checked in a folder, and the depth of `member/snap/db` in a data directory. */
const maxChecked = 500;
const maxDepth = 3;

/** Returns a text that changes when a file does, or one of the files in a folder. */
async function contentVersion(root: string): Promise<string> {
  const found = [{ path: root, depth: 0 }];
  const versions: string[] = [];
  // The loop also visits the entries that it adds.
  for (const { path, depth } of found) {
    const stats = await stat(path).catch(() => undefined);
    versions.push(`${stats?.ino} ${stats?.size} ${stats?.mtimeMs} ${stats?.ctimeMs}`);
    const names = stats?.isDirectory() && depth < maxDepth ? await readdir(path).catch(() => []) : [];
    found.push(
      ...names.slice(0, maxChecked - found.length).map(name => ({ path: join(path, name), depth: depth + 1 })),
    );
  }
  return versions.join();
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

/** Returns the words that start this program. The executable contains Node.js, so the machine can be without it. */
function ownCommand(): string {
  const isExecutable = process.getBuiltinModule?.('node:sea')?.isSea();
  return isExecutable ? shellWord(process.execPath) : `node ${shellWord(process.argv[1] ?? '')}`;
}
