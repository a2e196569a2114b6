import * as l10n from '@vscode/l10n';
import { type HistoryInput, historyBounds, revisionToKeep } from '#capabilities/maintenance/index';
import { parseRevision } from '#capabilities/resolveRevision';
import type { EtcdReader } from '#core/etcd/etcdReader';
import { numberText } from '#report/messageText';
import { showInputBox, showQuickPick, withCancellableProgress } from '../../shared/dialogs/dialogs';

/** Asks how much history a compaction keeps. Returns undefined if the user closes the question. */
export async function askHistoryToKeep(store: EtcdReader, title: string): Promise<HistoryInput | undefined> {
  // Kubernetes keeps five minutes itself.
  const offered = [
    { label: l10n.t('The Last 5 Minutes'), keepMinutes: 5 },
    { label: l10n.t('The Last Hour'), keepMinutes: 60 },
  ];
  const [{ oldest, current }, recent] = await withCancellableProgress(
    l10n.t('Finding out how old the revisions are'),
    async (_report, signal) => {
      const bounds = await historyBounds(store, signal);
      const find = (age: number) => revisionToKeep(store, age, bounds.oldest, signal).catch(() => undefined);
      const found = offered.map(async each => ({ ...each, revision: await find(each.keepMinutes * 60_000) }));
      return [bounds, await Promise.all(found)] as const;
    },
  );
  const items = [
    {
      label: l10n.t('No History'),
      description: l10n.t('frees the most'),
      detail: l10n.t('Clients that watch have to list their keys again if they are behind.'),
      keepMinutes: 0,
    },
    ...recent.flatMap(({ label, keepMinutes, revision }) =>
      revision !== undefined && revision > oldest
        ? [{ label, description: l10n.t('from revision {0}', numberText(revision)), keepMinutes }]
        : [],
    ),
    { label: l10n.t('From a Revision…'), keepMinutes: undefined },
  ];
  const chosen = await showQuickPick(items, { title, placeHolder: l10n.t('Choose the history to keep') });
  if (!chosen) {
    return undefined;
  }
  const { keepMinutes } = chosen;
  return keepMinutes === undefined ? askRevision({ oldest, current }, title) : { keepMinutes };
}

async function askRevision(
  { oldest, current }: { readonly oldest: bigint; readonly current: bigint },
  title: string,
): Promise<HistoryInput | undefined> {
  const isValid = (revision = 0n) => revision > oldest && revision <= current;
  const typed = await showInputBox({
    title,
    prompt: l10n.t(
      'Enter the revision to keep. Earlier ones are removed. The current revision is {0}.',
      numberText(current),
    ),
    value: String(current),
    validateInput: text =>
      isValid(parseRevision(text))
        ? undefined
        : l10n.t(
            'Enter a revision from {0} to {1}. Earlier ones are already removed.',
            numberText(oldest + 1n),
            numberText(current),
          ),
  });
  const revision = parseRevision(typed ?? '');
  return revision === undefined ? undefined : { revision: Number(revision) };
}
