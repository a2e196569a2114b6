/** Reads the Secrets of a cluster, and counts those in plaintext. */

import { bytesFromText } from '../../../base/bytes';
import { throwUnless } from '../../../base/errors';
import type { KeyValue } from '../../../base/keyValue';
import type { KeyspaceReader } from '../../../keyspace/keyspaceReader';
import { walkValues } from '../../../keyspace/walkValues';
import { isReadableAtRest } from '../../../values/atRestLabel';
import { knownFact, settleAsFact } from '../../fact';
import type { HealthFacts } from '../../healthFacts';

export interface SecretsLimits {
  /** Of their keys and values together. */
  readonly maxBytes: number;
  readonly isOver?: (() => boolean) | undefined;
  readonly signal?: AbortSignal | undefined;
}

interface SecretsWalk {
  /** The revision at which it began. Undefined if it has not read all Secrets. */
  readonly revision: bigint | undefined;
}

/**
 * Passes the Secrets to `visit` in key order, until a limit is reached or a request times out.
 * @param registries The prefixes of the API servers, with a trailing slash.
 * @throws any other error of the reader.
 */
export async function walkSecrets(
  reader: KeyspaceReader,
  registries: readonly string[],
  { maxBytes, isOver, signal }: SecretsLimits,
  visit: (secret: KeyValue) => void,
): Promise<SecretsWalk> {
  const prefixes = registries.map(registry => bytesFromText(`${registry}secrets/`));
  let bytes = 0;
  let revision: bigint | undefined;
  try {
    for await (const page of walkValues(reader, prefixes, { signal, sharesMemory: true, wholePages: true })) {
      revision ??= page.revision;
      for (const secret of page.keyValues) {
        bytes += secret.key.length + secret.value.length;
        visit(secret);
      }
      if (page.walked < page.total && (bytes > maxBytes || (bytes > 0 && isOver?.()))) {
        return { revision: undefined };
      }
    }
    return { revision };
  } catch (error) {
    throwUnless(error, 'call.timeout');
    return { revision: undefined };
  }
}

/** Helm keeps ten releases of each chart in Secrets, and 500 charts of 50 kB fit. */
const maxBytesOfAll = 256 * 1024 ** 2;

/**
 * Returns the facts with all Secrets counted, as far as the limits permit. This is the last read of a check, so that a
 * long one does not use up the time of the others.
 * @throws {EtcdscopeError} `cancelled`.
 */
export async function withAllSecrets(
  facts: HealthFacts,
  reader: KeyspaceReader,
  limits: Omit<SecretsLimits, 'maxBytes'>,
): Promise<HealthFacts> {
  const known = facts.kubernetes?.value;
  if (!known || known.secrets.sampled >= known.secrets.count) {
    return facts;
  }
  let sampled = 0;
  let plaintext = 0;
  const { value: walk } = await settleAsFact(
    walkSecrets(reader, known.prefixes, { ...limits, maxBytes: maxBytesOfAll }, ({ value }) => {
      sampled++;
      plaintext += Number(isReadableAtRest(value));
    }),
  );
  const before = known.secrets;
  const secrets =
    walk?.revision === undefined
      ? {
          // Secrets can have been created since they were counted, and at least one is unread.
          count: Math.max(before.count, sampled + 1),
          sampled: Math.max(before.sampled, sampled),
          plaintext: Math.max(before.plaintext, plaintext),
        }
      : { count: sampled, sampled, plaintext, revision: walk.revision };
  const hasEncrypted = known.hasEncrypted || plaintext < sampled;
  return { ...facts, kubernetes: knownFact({ ...known, secrets, hasEncrypted }) };
}
