/** Restores of a key that was not deleted, but edited. */

import * as l10n from '@vscode/l10n';
import { bytesFromText } from '#core/base/bytes';
import { type FieldPath, fieldAt, type JsonObject, listAt, withValueAt } from '#core/formats/json';
import { writeJson } from '#core/formats/writeJson';
import { keyText } from '#core/keyspace/keyText';
import { oldestRevision } from '#core/keyspace/oldestRevision';
import { readKey } from '#core/keyspace/readKey';
import { findFieldChanges, nameOfElement } from '#core/kubernetes/fieldChanges';
import { readObjectFacts } from '#core/writes/objectLinks';
import { quoted } from '#report/keyInput';
import { shortened } from '#report/messageText';
import type { RunContext } from '../../capability';
import { type ClusterChange, refusedChange } from '../../clusterChange';
import { optionName } from '../../commandText';
import { readHistory } from '../../history/historyCapability';
import type { ChangedCluster } from '../../keys/shared/changedCluster';
import { corruptionLines, isFromOtherCluster } from '../../keys/shared/changeSource';
import { keyWrite } from '../../keys/shared/putCapability';
import type { Source } from '../../source';
import { sidesOf } from './restoreSource';
import type { FormerState } from './singleRestoration';

const maxOffered = 5;
const maxCompared = 200;

/**
 * Returns the refusal that lists the last edits of a key, each with the option that restores the value before it.
 * Undefined if it has none. The last edit is not simply taken back, because repeating that restore would bring it back.
 */
export async function revisionChoice(
  source: Source,
  key: Uint8Array,
  context: RunContext,
): Promise<ClusterChange | undefined> {
  const { writes } = await readHistory(source, { key: keyText(key), limit: maxOffered }, context);
  const created = writes.items.findIndex(({ version }) => version === 1n);
  const edits = created < 0 ? writes.items : writes.items.slice(0, created);
  if (edits.length === 0) {
    return undefined;
  }
  const oldest = await oldestRevision(source.reader, key, edits[0]?.revision ?? 1n, context);
  const items = edits
    .filter(({ revision }) => revision > oldest)
    .map(({ revision, summary }) => [
      { code: `${optionName('revision')} ${revision - 1n}` },
      ' ',
      l10n.t('before: {0}', summary),
    ]);
  return {
    ...refusedChange(
      items.length > 0
        ? l10n.t('Nothing was written: {0} was not deleted, but edited.', quoted(key))
        : l10n.t('Nothing was written: {0} exists, and no former value is known.', quoted(key)),
      items.length > 0
        ? l10n.t('Specify the revision to restore, and {0} for a single field.', optionName('field'))
        : l10n.t('Earlier revisions were compacted. A snapshot or a write-ahead log can have them.'),
    ),
    consequences: items.length > 0 ? [{ title: l10n.t('Newest First'), items }] : [],
  };
}

/**
 * Returns the write that gives one field of an object its former value, or removes it if it had none. It is checked
 * like any other edit.
 * @param field As reports print it: `spec.containers[web].image`. Its end is enough if only one field that differs has
 * it.
 */
export async function fieldRestoration(
  cluster: ChangedCluster,
  source: Source,
  { keyValue: former }: FormerState,
  field: string,
  context: RunContext,
): Promise<ClusterChange> {
  const { key } = former;
  const { from, to } = sidesOf(cluster, source);
  const current = await readKey(cluster.store, key);
  const before = await readObjectFacts(from, former, object => object);
  const now = current && (await readObjectFacts(to, current, object => object));
  // The questions about such sources are part of the restore of a whole key.
  if (!before || !now || (await corruptionLines(source)).length > 0 || (await isFromOtherCluster(cluster, source))) {
    return refusedChange(
      l10n.t(
        'Nothing was written: a field can only be restored in an existing Kubernetes object, from an intact source of the same cluster.',
      ),
    );
  }
  const { fields, omitted } = findFieldChanges({ before, after: now, isSecret: true, max: maxCompared });
  const [only, other] = fields.filter(({ path }) => path.endsWith(`.${field}`) && !path.startsWith('status.'));
  const isPath = [before, now].some(object => Object.hasOwn(object, field.split(/[.[]/)[0] ?? ''));
  const whole = only && !other && omitted === 0 && !isPath ? only.path : field;
  const formerPath = pathIn(before, whole);
  const path = pathIn(now, whole);
  const value = formerPath && fieldAt(before, formerPath);
  // A position in a list can be a different container by now.
  const nameIn = (object: JsonObject, at: FieldPath) =>
    JSON.stringify(
      at.map((part, index) =>
        typeof part === 'string' ? part : nameOfElement(fieldAt(object, at.slice(0, index + 1)) ?? null, part),
      ),
    );
  if (whole === 'metadata.generation') {
    return refusedChange(l10n.t('Nothing was written: the generation of an object is never set back.'));
  }
  if (
    !formerPath ||
    !path ||
    nameIn(before, formerPath) !== nameIn(now, path) ||
    (value ?? fieldAt(now, path)) === undefined
  ) {
    return refusedChange(
      l10n.t(
        "Nothing was written: the two revisions have no common field '{0}'. Name a field as in spec.template.spec.containers[web].image, or a whole list.",
        shortened(field),
      ),
    );
  }
  const text = writeJson(withValueAt(now, path, value) ?? null);
  return keyWrite(cluster, key, bytesFromText(text), { before: current }, context);
}

/** Returns the place of a field in an object; undefined if it lacks an item of a list on the way. */
function pathIn(object: JsonObject, field: string): FieldPath | undefined {
  const path: (string | number)[] = [];
  for (const [, inBrackets, plain = ''] of field.matchAll(/\["?([^"\]]+)"?\]|([^.[\]"]+)/g)) {
    const name = inBrackets ?? plain;
    const list = fieldAt(object, path);
    const names = listAt(list).map(nameOfElement);
    const named = names.findIndex(each => typeof each === 'object' && each.element.replaceAll('"', '') === name);
    const index = named < 0 ? Number(name) : named;
    if (Array.isArray(list) && names[index] === undefined) {
      return undefined;
    }
    path.push(Array.isArray(list) ? index : name);
  }
  return path.length > 0 ? path : undefined;
}
