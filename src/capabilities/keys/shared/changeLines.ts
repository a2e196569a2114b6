/** Lines that the questions of several changes share. */

import * as l10n from '@vscode/l10n';
import { bytesFromText, concatBytes, emptyBytes } from '#core/base/bytes';
import { presentItems } from '#core/base/collections';
import { type ConnectionConfiguration, placeOf } from '#core/connections/connectionConfiguration';
import { delimiterAtEnd, delimitersFrom } from '#core/keyspace/delimiters';
import { keyText } from '#core/keyspace/keyText';
import type { PrefixMapping } from '#core/keyspace/prefixMapping';
import type { FieldChange } from '#core/kubernetes/fieldChange';
import { isCompanion } from '#core/kubernetes/fieldChanges';
import { describeRegistryKey, type EtcdPrefixes, type ObjectClass, registryOfKey } from '#core/kubernetes/registryPath';
import type { DescribedChange } from '#core/values/describeChange';
import { changeWords, fieldText } from '#report/changeWords';
import { giveKeysText } from '#report/encryptionAdvice';
import { namesOf, quoted } from '#report/keyInput';
import { bytesText, nameText, numberText, shortened } from '#report/messageText';
import type { QuestionParts } from '../../clusterChange';
import { mayBeProduction } from '../../protection';

/** Returns the line of a question that names the cluster. */
export function connectionLine(configuration: ConnectionConfiguration): string {
  const { name, endpoints, production } = configuration;
  const where =
    name === endpoints.join() ? shortened(name) : `${shortened(name)} (${shortened(placeOf(configuration))})`;
  if (production) {
    return l10n.t('PRODUCTION: {0}', where);
  }
  const { production: possible = [], sameId } = configuration.protectionDoubt ?? {};
  if (sameId && possible.length === 0) {
    return l10n.t("SAME CLUSTER ID AS '{0}': {1}", shortened(sameId.join(', ')), where);
  }
  return mayBeProduction(configuration) ? l10n.t('POSSIBLY PRODUCTION: {0}', where) : l10n.t('Connection: {0}', where);
}

/** These rarely own anything. */
const withoutDependents = new Set<ObjectClass | undefined>([
  'namespace',
  'definition',
  'configMap',
  'secret',
  'service',
  'access',
  'event',
  'lease',
  'policy',
]);

/** Returns what it means to delete Kubernetes objects without the API server; undefined for other keys and prefixes. */
export function kubernetesLine(keys: readonly Uint8Array[], etcdPrefixes: EtcdPrefixes): string | undefined {
  if (keys.every(key => registryOfKey(key, etcdPrefixes) === undefined)) {
    return undefined;
  }
  const bypass = l10n.t(
    'This is the state of a Kubernetes cluster. Deleting it here bypasses the API server: no finalizers, no admission.',
  );
  const after = [
    keys.some(key => describeRegistryKey(key, etcdPrefixes)?.what === 'namespace') &&
      l10n.t('Until the namespace is created again, updates, evictions and token requests in it fail.'),
    keys.some(key => describeRegistryKey(key, etcdPrefixes)?.resource === 'services') &&
      l10n.t('The address and the node ports of a Service stay taken for some minutes, so creating it again can fail.'),
    keys.some(key => !withoutDependents.has(describeRegistryKey(key, etcdPrefixes)?.what)) &&
      l10n.t(
        'Kubernetes then deletes what the objects own, such as Pods and volume claims. Undoing this deletion does not restore those.',
      ),
  ];
  return [bypass, ...after].filter(Boolean).join(' ');
}

/** Returns the warning for a write that bypasses the API server; undefined if none of the keys belongs to one. */
export function bypassLine(
  changes: readonly { readonly key: Uint8Array }[],
  etcdPrefixes: EtcdPrefixes,
): string | undefined {
  return changes.some(({ key }) => registryOfKey(key, etcdPrefixes) !== undefined)
    ? l10n.t('This changes the state of a Kubernetes cluster without its API server.')
    : undefined;
}

/** Warns if the names of deleted keys say that other data is encrypted with them, such as `core/keyring` of Vault. */
export function keyMaterialLine(
  deleted: readonly { readonly key: Uint8Array }[],
  etcdPrefixes: EtcdPrefixes,
): string | undefined {
  const keys = deleted
    .map(({ key }) => key)
    .filter(
      key =>
        /(?:keyring|(?:master|root|encryption)[-_]?keys?)$/i.test(keyText(key.subarray(-16))) &&
        registryOfKey(key, etcdPrefixes) === undefined,
    );
  return keys.length > 0
    ? l10n.t(
        '⚠ These names suggest encryption keys: {0}. Data that was encrypted with them cannot be read without them.',
        namesOf(keys),
      )
    : undefined;
}

/** Maximum number of keys that a question lists. */
export const maxListedKeys = 10;

/** Returns the list of a question that deletes keys. */
export function deletedList(keys: readonly Uint8Array[], count = keys.length): QuestionParts['list'] {
  return { title: l10n.t('Keys to delete'), names: keys.slice(0, maxListedKeys).map(quoted), count };
}

/** Returns the text of the button that deletes keys. */
export function deleteLabel(count: number): string {
  return count === 1 ? l10n.t('Delete 1 Key') : l10n.t('Delete {0} Keys', numberText(count));
}

/**
 * Returns the line of a question that says what a write changes. Like a row of the history, it shows no values of
 * Secrets.
 * @param described With the option `showsValue`.
 * @param sizes Of the current value, if the key exists, and of the new one, in bytes.
 */
export function changeLine(described: DescribedChange, [before, after]: readonly [number | undefined, number]): string {
  const { change, kind } = described;
  if ((change.what === 'created' || change.what === 'bytes') && change.text !== undefined) {
    return l10n.t('The value will be: {0}', change.text);
  }
  if (before === undefined) {
    return kind === undefined
      ? l10n.t('The value will have {0}.', bytesText(after))
      : l10n.t('The value will be an object of the kind {0}, with {1}.', nameText(kind), bytesText(after));
  }
  return change.what === 'text' || change.what === 'fields'
    ? l10n.t('What changes: {0}', changeWords(described))
    : l10n.t(
        'The value will have {0} instead of {1}. It is not shown, because it is long, not text, or can be secret.',
        bytesText(after),
        bytesText(before),
      );
}

/** The maximum number of fields that a question lists, each in its own line. */
const maxListedFields = 10;

/**
 * Returns a title and a line for each changed field. The status and the counters of an object are only counted, at the
 * end, so that they cannot displace a field that somebody has set.
 * @param described With the option `showsValue`.
 */
export function fieldLines({ change, kind }: DescribedChange, title: string): readonly string[] {
  if (change.what !== 'fields') {
    const hidden = l10n.t('The value is not shown, because it is long, not text, or can be secret.');
    const isShown = change.what !== 'bytes' || change.text !== undefined;
    return [`${title} ${isShown ? changeWords({ change, kind }) : hidden}`];
  }
  const isOwn = ({ path }: FieldChange) => change.isPlain || !isCompanion(path);
  const own = change.fields.filter(isOwn);
  const companions = change.fields.length - own.length;
  // The status comes last, so the omitted fields belong to it if one of its fields is listed.
  const more = Math.max(0, own.length - maxListedFields) + (companions > 0 ? 0 : change.omitted);
  return presentItems([
    title,
    ...own.slice(0, maxListedFields).map(field => `• ${fieldText(field)}`),
    more > 0 && `• ${l10n.t('and {0} more fields', numberText(more))}`,
    companions > 0 &&
      `• ${l10n.t('fields that Kubernetes or kubectl maintain, such as the status: {0}', numberText(companions + change.omitted))}`,
    change.fields.length === 0 && `• ${changeWords({ change, kind })}`,
  ]);
}

/** Returns the sentence for a write that is refused because it cannot be encrypted. */
export function plaintextRefusal(key: Uint8Array): string {
  return l10n.t(
    'Nothing was written: {0} would be plaintext, but its resource is encrypted at rest. To encrypt it, {1}.',
    quoted(key),
    giveKeysText(),
  );
}

/** Warns if only one of two prefixes ends with the delimiter: from `/staging/` to `/prod`, `a` becomes `/proda`. */
export function unevenPrefixLine(
  { from, to }: PrefixMapping,
  { delimiter = '/' }: ConnectionConfiguration,
): string | undefined {
  const ofSource = delimiterAtEnd(from, delimitersFrom(delimiter));
  const ofTarget = delimiterAtEnd(to, delimitersFrom(delimiter));
  const only = ofSource ?? ofTarget;
  if (!only || (ofSource && ofTarget) || from.length === 0 || to.length === 0) {
    return undefined;
  }
  const rest = concatBytes(ofTarget ?? emptyBytes, bytesFromText('name'));
  return l10n.t(
    '⚠ Only one of the prefixes ends with {0}, so {1} would become {2}.',
    quoted(only),
    quoted(concatBytes(from, rest)),
    quoted(concatBytes(to, rest)),
  );
}
