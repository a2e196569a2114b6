import { Emitter } from '#core/base/emitter';
import { throwUnless } from '#core/base/errors';
import type { KeyRange } from '#core/base/keyRange';
import type { MoveRequest } from '#core/writes/changeJournal';

export interface KeyChange extends KeyRange {
  readonly connectionId: string;
  /** The argument of the command that deleted the keys, such as a tree item. */
  readonly calledOn?: unknown;
  /**
   * True if another client made the change, and a command of this window noticed it. Editors of deleted keys then stay
   * open.
   */
  readonly isByOtherClient?: boolean;
  /** Set if keys have got new names. Some of those that it names can have kept theirs. */
  readonly move?: MoveRequest;
}

/** Changes that this window made or noticed, so that the tree and open documents update immediately. */
export type KeyChanges = Emitter<KeyChange>;

export function createKeyChanges(): KeyChanges {
  return new Emitter<KeyChange>();
}

/**
 * Runs a write that the user confirms. If the keys changed after the question, asks again about their new state, until
 * the write succeeds or the user declines.
 * @param askAndWrite reads, asks, and writes on the condition that nothing has changed since it read. Its argument is
 *   true if it asks again.
 */
export async function untilUnchanged<Outcome>(askAndWrite: (isRetry: boolean) => Promise<Outcome>): Promise<Outcome> {
  for (let isRetry = false; ; isRetry = true) {
    try {
      return await askAndWrite(isRetry);
    } catch (error) {
      throwUnless(error, 'key.conflict');
    }
  }
}
