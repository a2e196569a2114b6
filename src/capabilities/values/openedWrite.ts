/** What the parts of a review get. */

import type { KeyspaceReader } from '#core/keyspace/keyspaceReader';
import type { DecodedValue } from '#core/kubernetes/decodedValue';
import type { EtcdPrefixes } from '#core/kubernetes/registryPath';
import type { AtRest, Protection } from '../encryption/shared/atRestValues';

export interface ReviewTarget {
  /** Undefined for a draft while the cluster is not connected. */
  readonly reader: KeyspaceReader | undefined;
  readonly atRest: Pick<AtRest, 'open' | 'providerCheck'>;
  readonly connectionId: string;
  readonly etcdPrefixes: EtcdPrefixes;
}

/**
 * Where the values of a change are from:
 * - `edited`: a person has written the text.
 * - `draft`: the same, but the person is still typing, so it is not encrypted yet.
 * - `copied`: from a file, a different key or a different cluster.
 * - `former`: the key has had this value in this cluster.
 */
export type ValueOrigin = 'edited' | 'draft' | 'copied' | 'former';

export interface OpenedState {
  /** As it is stored. */
  readonly value: Uint8Array;
  /** Absent if the value is not encrypted. */
  readonly protection: Protection | undefined;
  /** True if it is stored as a compressed object, also inside its encryption. */
  readonly isCompressed: boolean;
  /** Unpacked, if it is the value of an application. Its format is `encrypted` if it could not be decrypted. */
  readonly decoded: DecodedValue;
}

/** A write, decrypted and decoded once for all checks of a review. */
export interface OpenedWrite extends OpenedState {
  readonly key: Uint8Array;
  readonly isNew: boolean;
  /** Undefined for a new key, and if its value was too large to keep. */
  readonly before: OpenedState | undefined;
}
