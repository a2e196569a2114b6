import { withSignal } from '#core/base/abortSignals';
import { EtcdscopeError, hasCode } from '#core/base/errors';
import { permittedTexts } from '#report/errors/errorSubject';
import type { Source } from './source';

/**
 * Adds the user, and the keys that this user can read or write, to `auth.permissionDenied`. Returns any other error
 * unchanged. Never rejects: if the permissions cannot be read, the error does not name them.
 */
export async function explainDenial(error: unknown, source: Source | undefined, signal: AbortSignal): Promise<unknown> {
  if (!hasCode(error, 'auth.permissionDenied') || source?.kind !== 'cluster') {
    return error;
  }
  const reading: Promise<unknown> =
    error.facts.access === 'write' ? source.writable.readAgain() : source.readable.parts({ signal });
  await withSignal(reading, signal).catch(() => undefined);
  const facts = { username: source.store.user, ...permittedTexts(error, source), ...error.facts };
  return new EtcdscopeError(error.code, facts, { cause: error.cause });
}
