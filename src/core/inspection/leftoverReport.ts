/** The result of Find Leftovers, as data. */

import type { UnavailableApi } from '../health/apiServices';
import type { Inspection } from './inspect';

/**
 * Why an object is a leftover:
 *
 * - `corrupted`: its value cannot be decoded.
 * - `undecryptable`: the given EncryptionConfiguration cannot decrypt it. For plaintext, the cause is `identity`,
 *   which it lacks.
 * - `versionGone`: it is a custom resource in a version that its definition does not have.
 * - `sharedAddress`: a different Service has the same cluster IP or node port.
 * - `namespaceGone`: its namespace no longer exists, so that deleting the namespace cannot delete it.
 * - `definitionGone`: it is a custom resource without a CustomResourceDefinition, and no request to the API server
 *   shows it.
 * - `tooLarge`: it is so close to the limit of a request that it can neither be updated nor marked as deleted.
 * - `stuckDeletion`: it was deleted, and waits for a finalizer or a node.
 * - `ownerGone`: none of the owners that it names exists, so that the garbage collector should have deleted it.
 * - `neverExpires`: an Event without an etcd lease.
 * - `nodeGone`: the Lease of a node that no longer exists.
 */
export type LeftoverReason =
  | 'corrupted'
  | 'undecryptable'
  | 'versionGone'
  | 'sharedAddress'
  | 'namespaceGone'
  | 'definitionGone'
  | 'tooLarge'
  | 'stuckDeletion'
  | 'ownerGone'
  | 'neverExpires'
  | 'nodeGone';

/** Objects with something in common. */
export interface FoundObjects {
  /** Their resource, such as `pods`; empty if they have several. */
  readonly resource: string;
  readonly count: number;
  /** The first of their keys. */
  readonly keys: readonly Uint8Array[];
}

/** Objects that are left over for the same reason. */
export interface Leftover extends FoundObjects {
  readonly reason: LeftoverReason;
  /**
   * What is gone or waited for: the kind of the owners, the namespace, the finalizers; or the field that is too large.
   * Empty for other reasons.
   */
  readonly cause: string;
  /** Pods that still use these deleted claims. There can be more. */
  readonly usingPods?: readonly Uint8Array[];
  /** The keys of these deleted Pods whose Node object was not found. */
  readonly podsWithoutNode?: readonly Uint8Array[];
}

/** A namespace that was deleted and still exists, with the objects in it. */
export interface TerminatingNamespace extends FoundObjects {
  readonly name: string;
  /** Its own key. */
  readonly key: Uint8Array;
  /** False if it was deleted a few minutes ago, so that this may be under way. */
  readonly isStuck: boolean;
  /** Deleted objects in it that wait for finalizers. Their reason is `stuckDeletion`. */
  readonly waiting: readonly Leftover[];
  /** When it was deleted, in RFC 3339. */
  readonly since: string;
  /**
   * Those in its metadata. Every namespace also has one in its specification, which kube-controller-manager removes.
   */
  readonly finalizers: readonly string[];
  /** True if it has lost the finalizer in its specification, so that nothing deletes its objects anymore. */
  readonly isFinalized?: boolean | undefined;
  /** The messages of its conditions, in which the API server says what it waits for. */
  readonly messages: readonly string[];
  /** The aggregated APIs that these messages name, and that are unavailable; absent if there are none. */
  readonly apis?: readonly UnavailableApi[];
}

export interface LeftoverReport extends Inspection {
  /** Those that break requests first, then those that hide, then those that only take space. */
  readonly leftovers: readonly Leftover[];
  readonly terminating: readonly TerminatingNamespace[];
  /** Objects that could not be checked, because they are encrypted at rest with an unknown key. */
  readonly encrypted: FoundObjects;
  /** False if there were too many objects to check each of them. */
  readonly isEachChecked: boolean;
}
