import { throwIfUnexpected } from '#core/base/errors';
import { plainSentence } from '#report/errors/plainSentence';
import type { Judgment } from './backupAccess';

/** Returns an error as the result of a check. @throws the error itself if it is unexpected, or `cancelled`. */
export function judgeFailure(level: Judgment['level'], error: unknown): Judgment {
  throwIfUnexpected(error, 'cancelled');
  return { level, sentence: plainSentence(error, { all: [] }) };
}
