import type { EncryptionPolicy } from '../core/encryption';

export const connectionColors = ['red', 'orange', 'yellow', 'green', 'blue', 'purple'] as const;
export type ConnectionColor = (typeof connectionColors)[number];

/** An entry of the setting `etcdscope.connections`, or an open snapshot file. Does not contain secrets. */
export interface ConnectionConfiguration {
  /** Lowercase letters, digits and hyphens, because it is the authority of the URIs of this connection's keys. */
  readonly id: string;
  readonly name: string;
  /** `http(s)://host:port`, at least one; empty for a snapshot. */
  readonly endpoints: readonly string[];
  /** The snapshot file, or the copy of a write-ahead log, that is read instead of a cluster. Never part of the setting. */
  readonly snapshot?: {
    /** On the machine where the extension runs. What is compressed is unpacked before it is read. */
    readonly path: string;
    /** Present for a write-ahead log, whose path is a folder or an archive. */
    readonly log?: LogSources;
  };
  /** Paths of PEM files on the machine where the extension runs. */
  readonly tls?: {
    readonly caFile?: string;
    readonly certificateFile?: string;
    readonly keyFile?: string;
    /** The name to expect in the server's certificate, if it is not the endpoint's host. */
    readonly serverName?: string;
  };
  readonly username?: string;
  readonly readOnly?: boolean;
  /** Requires stronger confirmations, such as typing a prefix to delete it, and is visible to the user. */
  readonly production?: boolean;
  /** A short text next to the name, such as "staging". */
  readonly label?: string;
  readonly color?: ConnectionColor;
  /** Overrides the setting `etcdscope.delimiter`. */
  readonly delimiter?: string;
  /** The API server's EncryptionConfiguration, on the machine where the extension runs. Used to decrypt and encrypt values. */
  readonly encryptionConfigurationFile?: string;
  /** The paths of unix sockets, by the name of the KMS v2 plugin. */
  readonly kmsPlugins?: Readonly<Record<string, string>>;
  /** Which resources must be encrypted at rest, for the audit. */
  readonly encryptionPolicy?: EncryptionPolicy;
  /** Connects as soon as the view is visible. */
  readonly connectOnStart?: boolean;
}

/** What is read together with a write-ahead log. */
export interface LogSources {
  /** Paths of snapshots with values from before the log begins. */
  readonly databases: readonly string[];
  /** Paths of the logs of other members, which have what this one has lost. */
  readonly logs: readonly string[];
}

/** Returns the source of a connection's keys as text: the endpoints, or the path of the snapshot file. */
export function placeOf({ endpoints, snapshot }: ConnectionConfiguration): string {
  return snapshot?.path ?? endpoints.join(', ');
}
