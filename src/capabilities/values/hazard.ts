import { throwUnless } from '#core/base/errors';

export interface Hazard {
  readonly code:
    | 'undecryptable'
    | 'unusedKey'
    | 'undecodable'
    | 'compressed'
    | 'unknownVersion'
    | 'invalid'
    | 'takenAddress'
    | 'uncheckedAddress'
    | 'missingParent'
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
