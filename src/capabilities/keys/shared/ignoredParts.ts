/** The options and the words for what differs on purpose. */

import * as l10n from '@vscode/l10n';
import { groupBy } from '#core/base/collections';
import { yieldIfDue } from '#core/base/eventLoop';
import type { CallOptions, KeyValue } from '#core/base/keyValue';
import { keepIgnoredFields } from '#core/folders/ignoredFields';
import type { KeyRules } from '#core/folders/keyRules';
import type { Project } from '#core/folders/projectFile';
import { type DesiredKey, withCurrentStates } from '#core/writes/changePlan';
import { changedValue } from '#core/writes/valueCodec';
import { keysText } from '#report/messageText';
import { field, inTerminal } from '../../capability';
import { valueCodec } from '../../encryption/shared/connectionCodec';
import type { ChangedCluster } from './changedCluster';
import type { RowKeyspace } from './planRows';

export const ignoreFields = () => ({
  ignoreKey: inTerminal(
    field.texts(
      l10n.t("Leaves out the keys that match this pattern after the prefix, such as 'locks/*'. Also several times."),
    ),
  ),
  ignoreField: inTerminal(
    field.texts(l10n.t('Leaves this field as the target has it, such as update_time or db.url. Also several times.')),
  ),
});

/** What a front end adds to an input, because only it knows the repository. */
export interface ProjectInput {
  readonly project?: Project | undefined;
}

export interface IgnoredCounts {
  readonly keys: number;
  /** The number of keys in which an ignored field differs. */
  readonly fields: number;
}

/** Returns undefined if there are no rules. */
export function describeIgnored(rules: KeyRules | undefined, { keys, fields }: IgnoredCounts): string | undefined {
  if (keys > 0 && fields > 0) {
    return l10n.t('Ignored by rules: {0}, and fields of {1}.', keysText(keys), keysText(fields));
  }
  if (keys > 0) {
    return l10n.t('Ignored by rules: {0}.', keysText(keys));
  }
  if (fields > 0) {
    return l10n.t('Ignored by rules: fields of {0}.', keysText(fields));
  }
  return rules?.ignoresAnything ? l10n.t('The rules have ignored nothing.') : undefined;
}

export function unkeptFieldText(): string {
  return l10n.t('An ignored field cannot be kept, because its list has changed, or a value cannot be read by field.');
}

/** Like `keepIgnoredFields`, for values as they are stored. */
export async function withIgnoredFieldsOf(
  cluster: RowKeyspace,
  rules: KeyRules,
  {
    key,
    value,
    before,
  }: { readonly key: Uint8Array; readonly value: Uint8Array; readonly before: KeyValue | undefined },
): Promise<Uint8Array | undefined> {
  const patterns = rules.listIgnoredFields(key);
  if (!before || patterns.length === 0) {
    return value;
  }
  const codec = valueCodec(cluster, cluster.configuration.id);
  const values = { value: await codec.plaintextOf(key, value), target: await codec.plaintextOf(key, before.value) };
  const kept = await keepIgnoredFields(key, values, patterns, cluster.etcdPrefixes);
  if (kept === values.value) {
    return value;
  }
  return kept && changedValue(codec, before, () => kept);
}

export interface RuledCopies {
  readonly desired: readonly DesiredKey[];
  /** The keys whose ignored fields cannot be kept. */
  readonly refused: readonly Uint8Array[];
  readonly ignored: IgnoredCounts;
}

/** Returns copies without the ignored keys, and with the ignored fields of their targets. */
export async function applyRules(
  cluster: ChangedCluster,
  rules: KeyRules,
  copies: readonly (DesiredKey & { readonly value: Uint8Array })[],
  { signal }: CallOptions,
): Promise<RuledCopies> {
  const included = copies.filter(({ key }) => !rules.ignoresKey(key));
  const byFields = groupBy(included, ({ key }) => rules.listIgnoredFields(key).length > 0);
  const desired: DesiredKey[] = byFields.get(false) ?? [];
  const refused: Uint8Array[] = [];
  let fields = 0;
  for await (const [copy, before] of withCurrentStates(cluster.store, byFields.get(true) ?? [], { signal })) {
    await yieldIfDue();
    const value = await withIgnoredFieldsOf(cluster, rules, { ...copy, before });
    if (value) {
      desired.push({ ...copy, value, basedOn: { state: before } });
      fields += Number(value !== copy.value);
    } else {
      refused.push(copy.key);
    }
  }
  return { desired, refused, ignored: { keys: copies.length - included.length, fields } };
}
