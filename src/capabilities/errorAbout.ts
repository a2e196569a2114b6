import { type ErrorFacts, EtcdscopeError, isEtcdscopeError } from '#core/base/errors';
import type { ConnectionKey } from '#core/connections/connectionConfiguration';
import { keyText } from '#core/keyspace/keyText';

/** Adds the key and the connection to the facts of an error, so that its message can name them. */
export function errorAbout(
  error: unknown,
  target: ConnectionKey | { readonly connectionId: string; readonly prefix: Uint8Array },
): unknown {
  if (!isEtcdscopeError(error)) {
    return error;
  }
  const about: ErrorFacts =
    'key' in target
      ? { key: keyText(target.key) }
      : { prefix: target.prefix.length === 0 ? undefined : keyText(target.prefix) };
  const facts = { connectionId: target.connectionId, ...about, ...error.facts };
  return new EtcdscopeError(error.code, facts, { cause: error.cause });
}
