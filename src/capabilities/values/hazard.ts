import { throwUnless } from '#core/base/errors';
import type { KeyspaceReader } from '#core/keyspace/keyspaceReader';
import type { AtRest, OpenedValue } from '../encryption/shared/atRestValues';
import type { ValueOrigin } from './openedWrite';

/** The cluster with which the values of a review are compared. */
export interface HazardTarget {
  readonly reader: KeyspaceReader;
  readonly atRest: Pick<AtRest, 'open' | 'providerCheck'>;
  readonly connectionId: string;
  readonly origin: ValueOrigin;
  /** Decrypts a value, with a limit on the calls of plugins for the whole review. */
  open(key: Uint8Array, value: Uint8Array): Promise<OpenedValue>;
}

export interface Hazard {
  readonly code:
    | 'undecryptable'
    | 'unusedKey'
    | 'unprovenKey'
    | 'undecodable'
    | 'lostVersion'
    | 'compressed'
    | 'unknownVersion'
    | 'takenAddress'
    | 'uncheckedAddress'
    | 'missingParent'
    | 'reclaimedVolume'
    | 'abandonedObjects'
    | 'lastFinalizer';
  /** True if these keys are written only if the user insists. */
  readonly isBlocking: boolean;
  readonly keys: readonly Uint8Array[];
  /** Never contains a value. */
  readonly sentence: string;
}

/** A check that the user has no permission for must not keep them from writing their own keys. */
export function unlessDenied<Result>(reading: Promise<Result>): Promise<Result | undefined> {
  return reading.catch(error => void throwUnless(error, 'auth.permissionDenied'));
}
