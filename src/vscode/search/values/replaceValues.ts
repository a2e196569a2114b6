import * as l10n from '@vscode/l10n';
import { type ChangeControl, noChange } from '#capabilities/clusterChange';
import { reviewedReplacement } from '#capabilities/search/index';
import {
  createReplacer,
  planReplacements,
  type ReplacementRequest,
} from '#capabilities/search/shared/planReplacements';
import type { TextChange } from '#capabilities/search/shared/replaceInValue';
import { skippedSentences } from '#capabilities/search/shared/skippedValues';
import { hexFromBytes } from '#core/base/bytes';
import { prefixRange } from '#core/base/keyRange';
import { keysText, shortened } from '#report/messageText';
import { readableReader } from '../../shared/connections/connectedSource';
import { canWriteKey, readWritePermissions } from '../../shared/connections/writePermissions';
import { showInformationMessage, showInputBox } from '../../shared/dialogs/dialogs';
import type { Services } from '../../shared/services';
import { loadMessageTypes } from '../../shared/values/messageTypeSettings';
import { planAndApply } from '../../shared/writes/confirmAndApply';
import { clusterToChange } from '../../shared/writes/confirmChange';
import { isAllSaved } from '../../shared/writes/unsavedKey';
import type { ValueSearch } from './valueSearch';

/**
 * Replaces what a search has found, also the keys that it does not list because there are too many. The user reviews
 * all changes first. Then the values are written, except those that a different client has changed in
 * the meantime. Returns true if anything may have been written.
 */
export async function replaceValues(services: Services, search: ValueSearch): Promise<boolean> {
  const { connections } = services;
  const { place, request, state } = search;
  const { connectionId } = place;
  const { query, text, prefix } = request;
  if (query.kind === 'field') {
    void showInformationMessage(l10n.t('Only the results of a search for text can be replaced.'));
    return false;
  }
  // Fails for a read-only connection before the user types anything.
  await connections.requireChangeable(connectionId);
  if (place.revision !== undefined) {
    void showInformationMessage(l10n.t('These are keys at an earlier revision, which cannot be changed.'));
    return false;
  }
  // The lines of Secrets and of decrypted values are not listed, and neither would their changes be.
  const found = search.found.filter(({ lines }) => lines.length > 0).map(({ key }) => key);
  const isAll = state.kind === 'full';
  const nothing = l10n.t('There is nothing to replace. Secrets and decrypted values can only be changed one by one.');
  if (found.length === 0 && !isAll) {
    void showInformationMessage(nothing);
    return false;
  }
  const connection = connections.find(connectionId);
  await readWritePermissions(connection);
  const canWrite = (key: Uint8Array) => canWriteKey(connection, key);
  if (!isAll && !found.some(canWrite)) {
    void showInformationMessage(l10n.t('You have no write permission for these keys.'));
    return false;
  }
  const isSaved = () => isAllSaved(connectionId, isAll ? [prefixRange(prefix)] : found.map(key => ({ key })));
  if (!isSaved()) {
    return false;
  }
  const title = l10n.t('Replace in Values');
  const prompt = isAll
    ? l10n.t("The text that replaces '{0}' in all keys that have it. You see the changes first.", shortened(text))
    : l10n.t(
        "The text that replaces '{0}' in {1}. You see all changes first.",
        shortened(text),
        keysText(found.length),
      );
  const caseNotes = query.isCaseSensitive ? [] : [l10n.t('Text in a different case is not replaced.')];
  const replacement = await showInputBox({ title, prompt: [prompt, ...caseNotes].join(' ') });
  if (replacement === undefined) {
    return false;
  }
  // Finding too much costs nothing. Replacing it would change other names, such as DB_HOST for db_host.
  const changes: readonly TextChange[] = [{ query: { ...query, isCaseSensitive: true }, replacement }];
  const cluster = await clusterToChange(services, connectionId);
  const reader = () => readableReader(connections, connectionId);
  const wanted: ReplacementRequest = {
    connectionId,
    changes,
    messageTypeOf: await loadMessageTypes(cluster.etcdPrefixes),
    source: isAll ? { prefix } : { keys: found },
    isConcerned: key => !search.dismissed.has(hexFromBytes(key)),
    canWrite,
  };
  const replacer = await createReplacer(wanted, cluster.etcdPrefixes);
  const all = isAll ? (search.progress?.total ?? 0) : found.length;
  const plan = async ({ signal, progress }: ChangeControl) => {
    const onProgress = (read: number) => progress?.(read / Math.max(all, read));
    const planned = await planReplacements(await reader(), wanted, { signal, onProgress });
    return planned.count === 0
      ? noChange(nothing, ...caseNotes, ...skippedSentences(planned.kept))
      : reviewedReplacement(cluster, { planned, wanted, replacer, reader }, { signal });
  };
  const planning = { title: l10n.t('Preparing the changes'), plan };
  return (await planAndApply(services, cluster, planning, { canApply: isSaved })) !== undefined;
}
