/** Notices a `*` in a key or a prefix that was probably meant as a wildcard. */

import { throwUnless } from '#core/base/errors';
import type { CallOptions } from '#core/base/keyValue';
import { countKeys } from '#core/keyspace/countKeys';
import type { KeyspaceReader } from '#core/keyspace/keyspaceReader';
import { prefixFromInput } from '#report/keyInput';
import { type PatternUse, wildcardInKeyText } from '#report/wildcardTexts';
import type { AnyCapability } from './capability';

interface WildcardOptions extends CallOptions {
  readonly use?: PatternUse | undefined;
  readonly namespace?: string | undefined;
}

/**
 * Returns what to do instead, if a text has a `*` and no key begins with that text.
 * @throws what the reader throws, except for a missing permission.
 */
export async function explainWildcard(
  reader: KeyspaceReader,
  typed: string,
  { use, namespace, signal }: WildcardOptions = {},
): Promise<string | undefined> {
  const advice = wildcardInKeyText(typed, use, namespace);
  if (advice === undefined) {
    return undefined;
  }
  const count = await countKeys(reader, prefixFromInput(typed), { signal }).catch(error =>
    throwUnless(error, 'auth.permissionDenied'),
  );
  return count ? undefined : advice;
}

/** As {@link explainWildcard}, for the key, the name or the prefix in the input of a capability. */
export async function explainWildcardOfInput(
  { input: { fields } }: AnyCapability,
  reader: KeyspaceReader,
  input: Readonly<Record<string, unknown>>,
  { signal }: CallOptions,
): Promise<string | undefined> {
  const [id = '', { naming } = { naming: undefined }] = Object.entries(fields).find(([, field]) => field.naming) ?? [];
  // A search explains its own empty results, and a key that is yet to be written matches nothing anyway.
  if (naming === 'query' || naming === 'create') {
    return undefined;
  }
  const given = [input[id] ?? input.prefix, input.more].flat().filter(word => typeof word === 'string');
  const uses: Readonly<Record<string, PatternUse>> = { change: 'delete', restore: 'restore' };
  const namespace = typeof input.namespace === 'string' ? input.namespace : undefined;
  return explainWildcard(reader, given.join(' '), { use: uses[naming ?? ''], namespace, signal });
}
