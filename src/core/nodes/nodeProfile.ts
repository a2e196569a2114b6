/** What a probe has found on one machine. All its texts are hostile, and none has a password or a private key. */
import type { X509Certificate } from 'node:crypto';
import type { ClientFiles, DistributionId } from './nodeSetup';

/** By their names without hyphens at the start, such as `data-dir`. A value that may be secret is absent. */
export type NodeFlags = ReadonlyMap<string, string>;

/** What starts etcd. */
export interface NodeLauncher {
  /**
   * A `parkedManifest` is outside the folder that the kubelet reads. With `service`, a different program starts etcd.
   */
  readonly kind: 'manifest' | 'parkedManifest' | 'unit' | 'service';
  readonly path?: string;
  /** When the manifest was last changed, in milliseconds since 1970. */
  readonly changedAt?: number;
  /** The systemd unit that must be active. */
  readonly service: string | undefined;
  /** Its `ActiveState`; undefined if systemd does not know it. */
  readonly state: string | undefined;
}

export interface NodeCertificate {
  readonly path: string;
  /** `apiServer` is the one that the API server shows to its own clients. */
  readonly role: 'ca' | 'server' | 'peer' | 'client' | 'apiServer';
  readonly certificate: X509Certificate;
  /** The CA file with which the other side verifies it, if that is known. */
  readonly authority: { readonly path: string; readonly hasSigned: boolean } | undefined;
}

/** A file `snap/db`. */
export interface NodeDatabase {
  readonly path: string;
  readonly bytes: number;
  readonly owner: string;
}

/** From the manifest of the node's API server. */
export interface ApiServerSettings {
  readonly path: string;
  readonly endpoints: readonly string[];
  /** Its `--etcd-cafile`, and whether that has signed the certificate of this member. */
  readonly authority: NodeCertificate['authority'];
}

export interface NodeProfile {
  /** As the user has named it; undefined for this machine. */
  readonly sshHost?: string | undefined;
  readonly hostname: string;
  /** By the clock of the node, in milliseconds since 1970. */
  readonly probedAt: number;
  /** False if the probe ran without the rights of root. The absence of a file then means nothing. */
  readonly isComplete: boolean;
  readonly distribution: DistributionId | undefined;
  readonly launcher: NodeLauncher | undefined;
  /** The paths of all files that the kubelet reads as static Pods. */
  readonly manifests: readonly string[];
  /** From files only, because any user can start a process with the name etcd. */
  readonly flags: NodeFlags;
  /** Undefined if the probe cannot see all processes. */
  readonly isRunning: boolean | undefined;
  readonly processFlags: NodeFlags | undefined;
  /** True if a signal has stopped the process. */
  readonly isSuspended: boolean;
  /** Why the last container has ended, such as `OOMKilled`, and when. */
  readonly lastExit: { readonly reason: string; readonly time: number } | undefined;
  /** The path on the node, which can differ from that in a container. */
  readonly dataDirectory: string;
  /** In the data directory and beside it, also in copies that were set aside. */
  readonly databases: readonly NodeDatabase[];
  /** False unless the data directory has both a database and a write-ahead log. */
  readonly hasData: boolean;
  /** When a file of these was last written, in milliseconds since 1970; undefined if there is none. */
  readonly writtenAt: number | undefined;
  /** When the folder `member` was created or moved there, in milliseconds since 1970. */
  readonly replacedAt: number | undefined;
  /** The mount point of a volume that should hold the data directory, and is not mounted. */
  readonly unmountedVolume: string | undefined;
  /** Of the last repair; undefined if there is none. `isLocked` is true while one runs. */
  readonly journal: { readonly content: string; readonly writtenAt: number } | undefined;
  readonly isLocked: boolean;
  /** A file with settings of etcd, or the journal, that a user other than root can change. */
  readonly foreignFile: string | undefined;
  /** On the file system of the data directory. */
  readonly freeBytes: number | undefined;
  readonly certificates: readonly NodeCertificate[];
  /** Empty if they are unknown. */
  readonly addresses: readonly string[];
  /** The programs for a repair that are installed. */
  readonly tools: readonly string[];
  /** Those of `guardTools` that are not installed. */
  readonly missingTools: readonly string[];
  /** The unit of the container runtime, if that is not active. */
  readonly stoppedRuntime: string | undefined;
  /** The client URL of its member, as seen from the node. */
  readonly endpoint: string;
  readonly client: ClientFiles;
  readonly apiServer: ApiServerSettings | undefined;
  /** True if an API server of this node keeps its objects in this member, below `/registry`. */
  readonly servesKubernetes: boolean;
}

/**
 * Returns false for a machine without a trace of a member, such as a bastion or a control plane node with an external
 * etcd.
 */
export function profileHasMember({ launcher, isRunning, databases, servesKubernetes }: NodeProfile): boolean {
  const isConfigured = launcher !== undefined && launcher.kind !== 'service';
  return isConfigured || isRunning === true || databases.length > 0 || servesKubernetes;
}

/** Without a client certificate, the member's own is used. Only a repair reads that key from a different machine. */
export function localClient({ client, flags }: NodeProfile): ClientFiles {
  // A peer certificate always permits calling, which a server certificate need not.
  const side = flags.has('peer-cert-file') && flags.get('peer-trusted-ca-file') === client.caFile ? 'peer-' : '';
  return client.certificateFile || !client.caFile
    ? client
    : { ...client, certificateFile: flags.get(`${side}cert-file`), keyFile: flags.get(`${side}key-file`) };
}

/**
 * Returns the copies of a folder `member` on a node that etcd is not set to use. A repair has announced the loss of
 * what it has set aside, so its folders are left out.
 */
export function listUnusedFolders({ databases, dataDirectory }: NodeProfile): readonly string[] {
  const folders = databases.flatMap(({ path }) => /^(.+)\/snap\/db$/.exec(path)?.[1] ?? []);
  return folders.filter(
    path => path !== `${dataDirectory}/member` && !/\/(?:staged|member\.before)-[\d-]{15}/.test(path),
  );
}
