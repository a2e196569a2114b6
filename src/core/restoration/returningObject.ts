/** What is known about an object that is restored. */
import type { StoredPlace } from '../kubernetes/registryObjects';

/** Written by kube-controller-manager into every namespace (its root-ca-cert-publisher). */
export const publishedNames: ReadonlySet<string> = new Set(['kube-root-ca.crt', 'openshift-service-ca.crt']);

export type ReturningVolumeState =
  /** The volume still belongs to the claim, which gets its data back. */
  | 'kept'
  /** The volume belongs to no claim, and is bound to this one again. */
  | 'free'
  /** The volume was deleted, and returns together with the claim. */
  | 'returns'
  /** The volume returns or exists, but its reclaim policy may have deleted the data. */
  | 'doubtful'
  /** The volume belongs to a different claim. This one gets a new, empty volume. */
  | 'taken'
  /** The volume was deleted, and with the reclaim policy Delete also its data. The claim gets a new, empty volume. */
  | 'gone'
  /** The claim exists, and keeps the volume that it has now instead of this one. */
  | 'replaced';

/** An object that returns. */
export interface ReturningObject<Facts> {
  readonly key: Uint8Array;
  readonly place: StoredPlace;
  /** True if the key exists, and is overwritten. */
  readonly exists: boolean;
  /** What it says when it is written. */
  readonly facts: Facts;
}
