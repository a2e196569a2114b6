import type { WrittenPolicy } from '../encryption/writtenPolicy';

export const connectionColors = ['red', 'orange', 'yellow', 'green', 'blue', 'purple'] as const;
export type ConnectionColor = (typeof connectionColors)[number];

export const certificateSources = ['ssh', 'kubectl', 'pod', 'talosctl'] as const;

export interface EtcdPods {
  readonly context: string;
  readonly namespace: string;
  /** A label selector. */
  readonly selector: string;
  /** `secret/NAME/KEY` with the password of the connection's user. */
  readonly passwordFrom?: string;
  /** The image of the Pod that reads the certificates of a node. It must have `sleep` and `cat`. */
  readonly podImage?: string;
}

/** An entry of the setting `etcdscope.connections`, or an open snapshot file. Does not contain secrets. */
export interface ConnectionConfiguration {
  /** Lowercase letters, digits and hyphens, because it is the authority of the URIs of this connection's keys. */
  readonly id: string;
  readonly name: string;
  /** `http(s)://host:port`, at least one; empty for a snapshot. */
  readonly endpoints: readonly string[];
  /** The endpoints before which the user has written `http://`. Only the command line sets it, never the settings. */
  readonly spelledEndpoints?: readonly string[];
  /** The `--listen-metrics-urls` of the members, for those whose client port serves no metrics. */
  readonly metricsEndpoints?: readonly string[];
  /** What is read instead of a cluster. Never part of the setting. */
  readonly file?: ConnectionFile;
  /**
   * `[user@]host[:port]`, or several nodes of the cluster. The endpoints are dialed from each. See {@link sshHosts}.
   */
  readonly ssh?: string | readonly string[];
  /** The pods that `kubectl port-forward` leads to. */
  readonly kubectl?: EtcdPods;
  /** Paths of PEM files, by default on the machine where the extension runs. */
  readonly tls?: {
    /**
     * The program that reads the certificates. For `ssh`, the paths are those of the host. For `kubectl`, they are
     * `secret/NAME/KEY` or `configmap/NAME/KEY`. `talosctl` requires none. For `pod`, a short-lived Pod reads them on a
     * node, and only the usual paths of kubeadm, minikube and RKE2 are accepted.
     */
    readonly source?: (typeof certificateSources)[number];
    readonly caFile?: string;
    readonly certificateFile?: string;
    readonly keyFile?: string;
    /** The name to expect in the server's certificate, if it is not the endpoint's host. */
    readonly serverName?: string;
  };
  readonly username?: string;
  readonly readOnly?: boolean;
  /** If the cluster stores Kubernetes, VS Code asks once whether to allow changes. New connections have it. */
  readonly askBeforeFirstChange?: boolean;
  /** Requires stronger confirmations, such as typing a prefix to delete it, and is visible to the user. */
  readonly production?: boolean;
  /**
   * The name of the connection to the same cluster from which this one has `readOnly` or `production`. It is no field
   * of the settings.
   */
  readonly protectedBy?: string;
  /** Set if it is unknown whether the marks of other connections apply. It is no field of the settings. */
  readonly protectionDoubt?: ProtectionDoubt | undefined;
  /** A short text next to the name, such as "staging". */
  readonly label?: string;
  readonly color?: ConnectionColor;
  /** The name of the row that contains it in the tree. */
  readonly group?: string;
  /** Overrides the setting `etcdscope.delimiter`. */
  readonly delimiter?: string;
  /**
   * The API server's EncryptionConfiguration, on the machine where the extension runs. Used to decrypt and encrypt
   * values.
   */
  readonly encryptionConfigurationFile?: string;
  /** The paths of unix sockets, by the name of the KMS v2 plugin. */
  readonly kmsPlugins?: Readonly<Record<string, string>>;
  /** Which resources must be encrypted at rest, for the audit. */
  readonly encryptionPolicy?: WrittenPolicy;
  /** Where its backups are kept, and a copy of /etc/kubernetes/pki: an absolute path, or `HOST:/PATH` for ssh. */
  readonly backups?: string;
  readonly backupPki?: string;
  /** How old the newest backup may be, such as `24h`. */
  readonly backupMaxAge?: string;
  /** Connects as soon as the view is visible. */
  readonly connectOnStart?: boolean;
}

/** The marked connections that can lead to a cluster which could not be identified, by their names. */
export interface ProtectionDoubt {
  readonly readOnly: readonly string[];
  readonly production: readonly string[];
  /** The name of the cluster whose lookup got no answer. Without one, the member list is missing. */
  readonly unresolvedHost?: string | undefined;
  /** The marked connections that have only the cluster ID in common with it. They refuse no change. */
  readonly sameId?: readonly string[];
}

/** The fields of a connection that decide which cluster it reaches. */
export type ConnectionAddress = Pick<ConnectionConfiguration, 'endpoints' | 'ssh' | 'kubectl'>;

/** Returns a text that is equal for two connections if they dial the same places. It is not meant to be shown. */
export function describeAddress({ endpoints, ssh, kubectl }: ConnectionAddress): string {
  const pods = kubectl && [kubectl.context, kubectl.namespace, kubectl.selector];
  return JSON.stringify([endpoints.toSorted(), sshHosts({ ssh }).toSorted(), pods]);
}

/** A key of a connection. */
export interface ConnectionKey {
  readonly connectionId: string;
  readonly key: Uint8Array;
}

/** What is read together with a write-ahead log. */
export interface LogSources {
  /** Paths of snapshots with values from before the log begins. */
  readonly databases: readonly string[];
  /** Paths of the logs of other members, which have what this one has lost. */
  readonly logs: readonly string[];
}

/** Paths are on the machine where the extension runs. What is compressed is unpacked before it is read. */
export type ConnectionFile = { readonly kind: 'snapshot'; readonly path: string } | LogFile;

/** The copy of a write-ahead log, or incremental backups. Its path is a folder or an archive. */
export interface LogFile extends LogSources {
  readonly kind: 'log';
  readonly path: string;
}

/** Anything that has a configuration, such as a connection. */
interface Configured {
  readonly configuration: ConnectionConfiguration;
}

export function sourceKind({ configuration }: Configured): 'cluster' | ConnectionFile['kind'] {
  return configuration.file?.kind ?? 'cluster';
}

export const isCluster = (connection: Configured): boolean => sourceKind(connection) === 'cluster';
export const isFile = (connection: Configured): boolean => !isCluster(connection);

/** Returns the source of a connection's keys as text: the endpoints, or the path of the file. */
export function placeOf(configuration: ConnectionConfiguration): string {
  const way = wayText(configuration);
  return configuration.file?.path ?? `${way ? `${way}: ` : ''}${configuration.endpoints.join(', ')}`;
}

/**
 * Returns the program that leads to the members and its destination, such as `ssh bastion`; undefined without tunnels.
 */
export function wayText({ ssh, kubectl }: Pick<ConnectionConfiguration, 'ssh' | 'kubectl'>): string | undefined {
  return ssh === undefined ? kubectl && `kubectl ${kubectl.context}` : `ssh ${sshHosts({ ssh }).join(', ')}`;
}

/** Returns the hosts of a connection; none if it does not use ssh. */
export function sshHosts({ ssh = [] }: Pick<ConnectionConfiguration, 'ssh'>): readonly string[] {
  return [ssh].flat();
}

/** Returns the value of the field `ssh` for some hosts: each once, and a single one as a string. */
export function toSshField(hosts: readonly string[]): ConnectionConfiguration['ssh'] {
  const distinct = [...new Set(hosts)];
  return distinct.length > 1 ? distinct : distinct[0];
}

/** Returns a connection that does not read its password from a Secret. */
export function withoutPasswordSecret(configuration: ConnectionConfiguration): ConnectionConfiguration {
  if (!configuration.kubectl) {
    return configuration;
  }
  const { passwordFrom: _, ...kubectl } = configuration.kubectl;
  return { ...configuration, kubectl };
}
