import * as l10n from '@vscode/l10n';
import { equalBytes } from '#core/base/bytes';
import { presentItems } from '#core/base/collections';
import { EtcdscopeError, hasCode, throwUnless } from '#core/base/errors';
import type { KeyValue } from '#core/base/keyValue';
import type { ShapeType } from '#core/base/shape';
import { readKey } from '#core/keyspace/readKey';
import { maxWriteAttempts, pauseAfterConflict } from '#core/writes/writeAttempts';
import { keyFromInput, quoted } from '#report/keyInput';
import { firstNames, nameText } from '#report/messageText';
import { type Capability, field, inputOf, type RunContext } from '../../capability';
import {
  type ApplyContext,
  type ChangeOutcome,
  type ClusterChange,
  changeReport,
  noChange,
  refusedChange,
  unmetChange,
} from '../../clusterChange';
import { optionName } from '../../commandText';
import { decrypted } from '../../encryption/shared/connectionCodec';
import { namespaceFields, objectField } from '../../nameFields';
import { readDefinition } from '../../values/clusterObjects';
import { type DocumentText, encodeUnrecorded, recordEdit } from '../../values/shared/encodeDocument';
import { mergeDocument, type ValueEdit } from '../../values/shared/mergeDocument';
import { withoutAddedLineEnd } from '../shared/addedLineEnd';
import { type ChangedCluster, writableCluster } from '../shared/changedCluster';
import { invalidValueLines, keyWrite } from '../shared/putCapability';
import { renderEditable } from './editableText';

const input = inputOf({
  key: objectField(),
  ...namespaceFields(),
  reveal: field.flag(l10n.t('Shows the values of Secrets, instead of placeholders.')),
  skipValidation: field.flag(l10n.t('Saves even if the API server would refuse the value, or its format has changed.')),
});

export const editCapability: Capability<'cluster', ShapeType<typeof input>, ClusterChange> = {
  title: l10n.t('Edit Key'),
  description: l10n.t(
    'Opens a value in $VISUAL or $EDITOR, and saves it. What others change in other fields is merged.',
  ),
  needs: 'cluster',
  effect: 'changes',
  changesKeys: true,
  input,
  run: async (source, { key: typed, reveal = false, skipValidation }, context) => {
    const cluster = await writableCluster(source, context);
    const { atRest, configuration, etcdPrefixes, store } = cluster;
    const target = { connectionId: configuration.id, key: keyFromInput(typed) };
    const { key } = target;
    const shown = await readKey(store, key);
    if (!shown) {
      throw new EtcdscopeError('key.notFound', { key: typed });
    }
    const { plaintext: base } = await decrypted(atRest, target, shown.value);
    const editable = await renderEditable(key, base, etcdPrefixes, reveal);
    if (typeof editable === 'string') {
      return refusedChange(
        editable === 'secret'
          ? l10n.t(
              '{0} has secret values, which cannot be hidden in this text. To edit it, use {1}.',
              quoted(key),
              optionName('reveal'),
            )
          : l10n.t('{0} is not text, so it cannot be edited. To replace it, use put --file.', quoted(key)),
      );
    }
    const file = await context.editText?.(editable.content, editable.ending);
    if (!file) {
      return refusedChange(l10n.t('Nothing was written: there is no editor.'));
    }
    const isText = !editable.form && !editable.isFormatted;
    const content = (isText && withoutAddedLineEnd(key, file.content, base, etcdPrefixes)) || file.content;
    if (equalBytes(content, editable.content)) {
      await file.discard();
      return noChange(l10n.t('The text is unchanged. Nothing was written.'));
    }
    try {
      const text = { ...editable, target, content, isFromEditor: true, mayBeBroken: skipValidation };
      const edit = { base, edited: await encodeUnrecorded(text, base, etcdPrefixes) };
      const plan = () => planEdit(cluster, { text, edit, shown, skipValidation }, context);
      const change = await plan();
      if (!change.apply && !change.isRefused) {
        await file.discard();
      }
      return change.apply ? { ...change, apply: applying => applyEdit(change, plan, applying, file.discard) } : change;
    } catch (error) {
      throwUnless(error, 'edit.invalid');
      return refusedChange(
        l10n.t('Nothing was written.'),
        ...invalidValueLines(error, error.facts.reason === 'brokenText' ? 'skipValidation' : undefined),
      );
    }
  },
  report: change => changeReport(editCapability.title, change),
};

interface Edit {
  readonly text: DocumentText;
  readonly edit: ValueEdit;
  /** The state that the text was made from. */
  readonly shown: KeyValue;
  readonly skipValidation: boolean | undefined;
}

const maxNamedConflicts = 10;

/** Applies an edit to the current value. A conflict is a refusal, because a terminal cannot show both sides. */
async function planEdit(
  cluster: ChangedCluster,
  { text, edit, shown, skipValidation }: Edit,
  context: RunContext,
): Promise<ClusterChange> {
  const { atRest, etcdPrefixes, store } = cluster;
  const { target } = text;
  const { key } = target;
  const current = await readKey(store, key);
  if (!current) {
    return unmetChange(l10n.t('Nothing was written: {0} was deleted in the meantime.', quoted(key)));
  }
  const { plaintext } = await decrypted(atRest, target, current.value);
  let value = edit.edited;
  if (current.modRevision !== shown.modRevision) {
    const isRecreated = current.createRevision !== shown.createRevision;
    const definition = await readDefinition({ reader: store, atRest }, target);
    const result = await mergeDocument(text, edit, { plaintext, isRecreated, definition }, etcdPrefixes);
    const merged = result && !('reason' in result) ? result : undefined;
    if (!merged || merged.lifecycle || merged.lineConflicts || merged.conflicts.length > 0) {
      const fields = firstNames(merged?.conflicts ?? [], maxNamedConflicts, nameText);
      return unmetChange(
        ...presentItems([
          l10n.t('Nothing was written: another client has changed {0}, and the changes cannot be merged.', quoted(key)),
          fields !== '' && l10n.t('Changed by both: {0}.', fields),
        ]),
      );
    }
    value = merged.value;
  }
  const recorded = await recordEdit(key, plaintext, value, etcdPrefixes);
  return keyWrite(cluster, key, recorded, { before: current, isEncoded: true, skipValidation }, context);
}

/** Merges again if another client writes the key while the question is open, as a save in the window does. */
async function applyEdit(
  confirmed: ClusterChange,
  plan: () => Promise<ClusterChange>,
  context: ApplyContext,
  discardText: () => Promise<void>,
): Promise<ChangeOutcome> {
  let change = confirmed;
  for (let attempt = 1; change.apply && (!change.hasHazards || change === confirmed); attempt++) {
    try {
      const outcome = await change.apply(context);
      await discardText();
      return outcome;
    } catch (error) {
      if (!hasCode(error, 'key.conflict') || attempt === maxWriteAttempts) {
        throw error;
      }
    }
    await pauseAfterConflict(attempt);
    change = await plan();
  }
  const warned = l10n.t('Nothing was written: the key has changed, and the merged value has warnings.');
  return { level: 'warning', sentence: change.apply ? warned : change.question };
}
