/**
 * Opens a cluster that has tunnels, or certificates that are not on this machine. Loaded by the first such connection.
 */

import { EtcdscopeError, hasCode, isEtcdscopeError } from '#core/base/errors';
import { type ConnectionConfiguration, sshHosts } from '#core/connections/connectionConfiguration';
import type { Transport } from '#core/etcd/transport';
import type { OpenedCluster } from '../openedConnection';
import { type PodApprover, readThroughPod } from './certificatePod';
import { kubectlForwarder, readReferences } from './kubectl';
import { type Reach, readOnHost } from './nodeFinder';
import { onFirstHost, SeveralHosts } from './severalHosts';
import { memberHostGrammar, sshForwarder } from './ssh';
import { checkedName, type Invocation, type ProgramTools, programError, readJson, textOrEmpty } from './tunnelPrograms';
import { Tunnels } from './tunnels';

/** What a program has read for a connection. The certificates and the key are in PEM format. */
export type RemoteCredentials = { readonly [name in 'ca' | 'certificate' | 'key' | 'password']?: string };

export interface RemoteAccess {
  readonly transport?: Transport | undefined;
  readonly credentials?: RemoteCredentials | undefined;
}

export interface RemoteTools extends ProgramTools {
  /** Without it, no Pod is created to read the certificates of a node. */
  readonly podApprover?: PodApprover | undefined;
  /**
   * Stores credentials and asks before they are read. If absent, they are read for each connection without a question,
   * and kept only in memory.
   */
  readonly keeper?: {
    stored(): Promise<RemoteCredentials | undefined>;
    store(credentials: RemoteCredentials): Promise<void>;
    /**
     * Asks whether the credentials may be read.
     * @param isRenewal True if the cluster has rejected the stored ones.
     */
    mayRead(isRenewal: boolean): Promise<boolean>;
    /** Asks the user to copy files that only root can read. Returns true to read again. */
    askForCopies(error: EtcdscopeError): Promise<boolean>;
  };
}

/** The errors after which the credentials are read again. Certificates are renewed, usually once a year. */
const outdatedCodes = [
  'tls.clientCertificateRejected',
  'tls.unknownAuthority',
  'tls.badCertificateFile',
  'tls.keyMismatch',
  'auth.failed',
] as const;

/**
 * Opens a cluster through its tunnels. Closing the result also ends them. Throws `cancelled` if a question is declined,
 * or cannot be asked.
 */
export async function openRemote(
  configuration: ConnectionConfiguration,
  { signal, mayAsk }: { readonly signal: AbortSignal; mayAsk(): boolean },
  { keeper, podApprover, asking, ...common }: RemoteTools,
  open: (access: RemoteAccess) => Promise<OpenedCluster>,
): Promise<OpenedCluster> {
  let isOpen = false;
  const tools: ProgramTools = {
    ...common,
    // Questions stay allowed after connecting, because further and restarted tunnels can require a new one-time code.
    asking: asking && { ...asking, ask: async (...args) => (isOpen || mayAsk() ? asking.ask(...args) : undefined) },
  };
  const read = async (isRenewal: boolean): Promise<RemoteCredentials | undefined> => {
    const { kubectl, tls } = configuration;
    if (kubectl && tls?.source === 'pod') {
      if (!mayAsk()) {
        return undefined;
      }
      const credentials = await readThroughPod(
        { ...configuration, kubectl },
        { ...tools, podApprover },
        isRenewal,
        signal,
      );
      if (credentials) {
        await keeper?.store(credentials);
      }
      return credentials;
    }
    if (keeper && !(mayAsk() && (await keeper.mayRead(isRenewal)))) {
      return undefined;
    }
    for (;;) {
      try {
        const credentials = await readCredentials(configuration, tools, signal);
        await keeper?.store(credentials);
        return credentials;
      } catch (error) {
        if (!hasReason(error, 'onlyRoot') || !(await keeper?.askForCopies(error))) {
          throw error;
        }
        // The user wants to try again, which includes the question of sudo.
        tools.sudo?.refusals.clear();
      }
    }
  };
  const transport = tunnelsOf(configuration, tools);
  const openWithCredentials = async () => {
    if (!configuration.tls?.source && !configuration.kubectl?.passwordFrom) {
      return open({ transport });
    }
    const stored = await keeper?.stored();
    const credentials = stored ?? (await read(false));
    if (!credentials) {
      throw new EtcdscopeError('cancelled');
    }
    try {
      return await open({ transport, credentials });
    } catch (error) {
      const renewed = stored && hasCode(error, ...outdatedCodes) && (await read(true));
      if (!renewed) {
        throw error;
      }
      return open({ transport, credentials: renewed });
    }
  };
  try {
    const opened = await openWithCredentials();
    isOpen = true;
    const close = () => {
      opened.close();
      transport?.close();
    };
    return { ...opened, close };
  } catch (error) {
    transport?.close();
    throw hasReason(error, 'declined') ? new EtcdscopeError('cancelled') : error;
  }
}

function hasReason(error: unknown, reason: string): error is EtcdscopeError {
  return isEtcdscopeError(error) && error.facts.reason === reason;
}

export function tunnelsOf({ ssh, kubectl }: Reach, tools: ProgramTools): Transport | undefined {
  const byHost = new Map(sshHosts({ ssh }).map(host => [host, new Tunnels(sshForwarder(host, tools), tools.log)]));
  if (byHost.size > 1) {
    return new SeveralHosts(byHost);
  }
  const [only] = byHost.values();
  return only ?? (kubectl && new Tunnels(kubectlForwarder(kubectl, tools), tools.log));
}

async function readCredentials(
  { endpoints: [endpoint = ''], ssh, kubectl, tls }: Reach,
  tools: ProgramTools,
  signal: AbortSignal,
): Promise<RemoteCredentials> {
  if (tls?.source === 'talosctl') {
    const [ca, certificate, key] = await readFromTalos(endpoint.replace(/^\w+:\/\/\[?|\]?:\d+$/g, ''), tools, signal);
    return { ca, certificate, key };
  }
  const files = tls?.source && { ca: tls.caFile, certificate: tls.certificateFile, key: tls.keyFile };
  const wanted = Object.entries({ ...files, password: kubectl?.passwordFrom }).filter(([, path]) => path);
  const paths = wanted.map(([, path = '']) => path);
  const contents = kubectl
    ? await readReferences(kubectl, paths, tools, signal)
    : await onFirstHost(sshHosts({ ssh }), host => readOnHost(host, paths, tools, signal));
  return Object.fromEntries(wanted.map(([name], index) => [name, contents[index]]));
}

const reasons: Invocation['reasons'] = [
  [/PermissionDenied|not authorized/, 'forbidden'],
  [/failed to (determine endpoints|resolve configuration context)|talos config file is empty/, 'noContext'],
  [/authentication handshake failed|Unauthenticated/, 'signIn'],
  [/Unavailable|connection refused|i\/o timeout/, 'unreachable'],
];

/**
 * Returns the CA certificate, the client certificate and its key, from a control plane node of the current talosctl
 * context.
 */
export async function readFromTalos(
  node: string,
  tools: ProgramTools,
  signal: AbortSignal,
): Promise<readonly string[]> {
  const destination = { program: 'talosctl', target: checkedName('talosctl', node, memberHostGrammar) } as const;
  const get = (type: string) =>
    readJson({ ...destination, reasons, args: () => ['get', `--nodes=${node}`, '--output=json', type] }, tools, signal);
  // This resource also contains the private key of the CA, which is discarded.
  const ca = textOrEmpty(await get('etcdrootsecrets'), 'spec', 'etcdCA', 'crt');
  const secrets = await get('etcdsecrets');
  const contents = [ca, ...['crt', 'key'].map(part => textOrEmpty(secrets, 'spec', 'etcdAdmin', part))];
  if (contents.includes('')) {
    throw programError(destination, 'notFound', 'etcdsecrets');
  }
  return contents.map(content => Buffer.from(content, 'base64').toString());
}
