import { setTimeout as sleep } from 'node:timers/promises';
import { clusterSource } from '#capabilities/source';
import { EtcdscopeError, hasCode, isOutage, throwIfAborted } from '#core/base/errors';
import { type ConnectionConfiguration, wayText } from '#core/connections/connectionConfiguration';
import type { EtcdStore, Timeouts } from '#core/etcd/etcdStore';
import type { EtcdOptions } from '#core/etcd/openEtcd';
import type { ConditionOptions, ConditionReading, OpenConnection, OpenedCluster, SecretKind } from './openedConnection';
import { readTlsFiles } from './readTlsFiles';
import type { RemoteAccess, RemoteTools } from './tunnels/openRemote';

export interface SecretRequest {
  readonly kind: SecretKind;
  /** True if the previous secret was rejected. */
  readonly wasRefused: boolean;
}

export interface OpeningTools {
  openEtcd(options: EtcdOptions): Promise<EtcdStore>;
  readonly secrets: {
    get(owner: ConnectionConfiguration, kind: SecretKind): Promise<string | undefined>;
    remember(owner: ConnectionConfiguration, kind: SecretKind, secret: string): void;
  };
  /** Asks the user for a secret. Returns undefined if the user declines. */
  askSecret(
    configuration: ConnectionConfiguration,
    request: SecretRequest,
    signal: AbortSignal,
  ): Promise<string | undefined>;
  /** Asks the user before the password is sent without TLS. Returns false if the user declines or cannot be asked. */
  maySendPassword(configuration: ConnectionConfiguration, mayAsk: boolean): Promise<boolean>;
  /** Called when a secret that the user entered was accepted. The result is not awaited. */
  onSecretProved(configuration: ConnectionConfiguration, kind: SecretKind, secret: string): void;
  callTimeoutSeconds(): number;
  /** The time limit of connecting to one member, if the user has chosen one. */
  readonly dialTimeoutSeconds?: number | undefined;
  /** Called for a connection with tunnels, or with certificates that are not on this machine. */
  remoteTools?(configuration: ConnectionConfiguration): Promise<RemoteTools>;
}

/** How often the user can enter a different secret after one was rejected. */
const maxRefusals = 3;

const maxMillisecondsToDial = 5000;

/**
 * Time for an election. By default, a member notices the loss of its leader after one second (etcd's
 * --election-timeout), and then needs a few round trips.
 */
const electionMilliseconds = 2000;

/** Opens live clusters: reads the certificate files, asks for secrets that are missing or wrong, and connects. */
export function createOpenConnection(tools: OpeningTools): OpenConnection<OpenedCluster> {
  return async (configuration, options) => {
    if (!(wayText(configuration) ?? configuration.tls?.source)) {
      return opening(tools, {})(configuration, options);
    }
    const { openRemote } = await import('./tunnels');
    const { signal, mayAsk = () => true } = options;
    const remote = (await tools.remoteTools?.(configuration)) ?? {};
    return openRemote(configuration, { signal, mayAsk }, remote, access =>
      opening(tools, access)(configuration, options),
    );
  };
}

function opening(tools: OpeningTools, { transport, credentials }: RemoteAccess): OpenConnection<OpenedCluster> {
  return async (configuration, { signal, history, etcdPrefixes, mayAsk = () => true }) => {
    const { tls } = configuration;
    const { password: readPassword, ...pem } = credentials ?? {};
    const files = tls?.source ? { ...pem, serverName: tls.serverName } : await readTlsFiles(tls);
    throwIfAborted(signal);
    const typed = new Map<SecretKind, string>();

    const secretFor = async (kind: SecretKind): Promise<string | undefined> =>
      typed.get(kind) ??
      (kind === 'password' ? readPassword : undefined) ??
      (await tools.secrets.get(configuration, kind));
    const ask = async (request: SecretRequest): Promise<boolean> => {
      if (!mayAsk()) {
        return false;
      }
      const secret = await tools.askSecret(configuration, request, signal);
      throwIfAborted(signal);
      if (secret !== undefined) {
        typed.set(request.kind, secret);
      }
      return secret !== undefined;
    };

    const hasPassword = async (): Promise<boolean> => {
      if (!(await tools.maySendPassword(configuration, mayAsk()))) {
        return false;
      }
      throwIfAborted(signal);
      return (await secretFor('password')) !== undefined || (await ask({ kind: 'password', wasRefused: false }));
    };

    if (configuration.username !== undefined && !(await hasPassword())) {
      throw new EtcdscopeError('cancelled');
    }
    for (let refusals = 0; ; refusals++) {
      const password = await secretFor('password');
      const passphrase = await secretFor('passphrase');
      throwIfAborted(signal);
      try {
        let version = '';
        const store = await tools.openEtcd({
          endpoints: [...configuration.endpoints],
          metricsEndpoints: configuration.metricsEndpoints,
          transport,
          ...(files && { tls: { ...files, ...(passphrase !== undefined && { passphrase }) } }),
          ...(configuration.username !== undefined && {
            auth: { username: configuration.username, password: password ?? '' },
          }),
          readOnly: configuration.readOnly ?? false,
          timeouts: chooseTimeouts(tools),
          signal,
          history,
          etcdPrefixes,
          onVersion: reported => {
            version = reported;
          },
        });
        for (const [kind, secret] of typed) {
          tools.secrets.remember(configuration, kind, secret);
          tools.onSecretProved(configuration, kind, secret);
        }
        return {
          source: clusterSource(configuration, store, version),
          findCondition: during => findCondition(store, during),
          close: () => store.close(),
        };
      } catch (error) {
        const request = secretAskedBy(error, configuration, passphrase !== undefined);
        if (request === undefined || refusals >= maxRefusals || !(await ask(request))) {
          throw withPath(error, configuration);
        }
      }
    }
  };
}

/** Returns what to ask for after a failure, if a different secret could help. */
function secretAskedBy(
  error: unknown,
  { username }: ConnectionConfiguration,
  hadPassphrase: boolean,
): SecretRequest | undefined {
  if (hasCode(error, 'auth.failed') && username !== undefined) {
    return { kind: 'password', wasRefused: true };
  }
  return hasCode(error, 'tls.badPassphrase') ? { kind: 'passphrase', wasRefused: hadPassphrase } : undefined;
}

/**
 * The setting applies to every call. Connecting to a member has a shorter timeout, so that the next member is tried in
 * time.
 */
function chooseTimeouts(tools: OpeningTools): Timeouts {
  const call = tools.callTimeoutSeconds() * 1000;
  const connect = tools.dialTimeoutSeconds ? tools.dialTimeoutSeconds * 1000 : Math.min(call, maxMillisecondsToDial);
  return { connect, call, range: call };
}

/**
 * Returns the condition of a cluster. An outage counts only if it outlasts an election. The second check asks all
 * members, including those that are not endpoints of the connection, so that the members that are down can be named.
 */
async function findCondition(
  store: EtcdStore,
  { signal, asksAllMembers }: ConditionOptions,
): Promise<ConditionReading> {
  if (store.isKine) {
    const outage = await store.status({ signal }).then(
      () => undefined,
      (error: unknown) => error,
    );
    throwIfAborted(signal);
    return { condition: { unreachable: [], ...(isOutage(outage) && { outage }) } };
  }
  // Most commands never ask for the condition, so they do not load this.
  const { collectMembers } = await import('#core/health/collectMembers');
  const { judgeClusterCondition } = await import('#core/health/clusterCondition');
  const read = async (areEndpointsEnough: boolean) => {
    const facts = await collectMembers(store, { isBrief: true, areEndpointsEnough, signal });
    return { condition: judgeClusterCondition(facts), facts };
  };
  const reading = await read(!asksAllMembers);
  if (!reading.condition.outage) {
    return reading;
  }
  await sleep(electionMilliseconds);
  return read(false);
}

/** Adds the path of the file to a TLS error. `core` knows the purpose of the file, but not its path. */
function withPath(error: unknown, { tls }: ConnectionConfiguration): unknown {
  const field = hasCode(error, 'tls.badCertificateFile') ? error.facts.field : undefined;
  const path = findTlsFile(tls, field);
  return hasCode(error, 'tls.badCertificateFile') && path
    ? new EtcdscopeError(error.code, { ...error.facts, path }, { cause: error.cause })
    : error;
}

function findTlsFile(tls: ConnectionConfiguration['tls'], field: unknown): string | undefined {
  switch (field) {
    case 'ca':
      return tls?.caFile;
    case 'certificate':
      return tls?.certificateFile;
    case 'key':
      return tls?.keyFile;
    default:
      return undefined;
  }
}
