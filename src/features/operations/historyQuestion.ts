import * as l10n from '@vscode/l10n';
import { revisionAgo } from '../../capabilities/history/revisionTimes';
import { historyBounds, type KeptHistory } from '../../capabilities/operations/keptHistory';
import type { EtcdStore } from '../../core/etcd';
import { showInputBox, showQuickPick } from '../../host/dialogs/dialogs';
import { withCancellableProgress } from '../../host/dialogs/progress';
import { numberText } from '../../report/numberText';

/** Milliseconds. Kubernetes keeps five minutes itself. */
const offered = [5 * 60_000, 60 * 60_000] as const;

/** Asks how much history a compaction keeps. Returns undefined if the user closes the question. */
export async function askHistoryToKeep(store: EtcdStore, title: string): Promise<KeptHistory | undefined> {
  const [{ oldest, current }, recent] = await withCancellableProgress(
    l10n.t('Finding out how old the revisions are'),
    undefined,
    async (_report, signal) => {
      const bounds = await historyBounds(store, signal);
      const find = (age: number) => revisionAgo(store, age, signal).catch(() => undefined);
      return [bounds, await Promise.all(offered.map(find))] as const;
    },
  );
  const labels = [l10n.t('The Last 5 Minutes'), l10n.t('The Last Hour')];
  const items = [
    {
      label: l10n.t('No History'),
      description: l10n.t('frees the most'),
      detail: l10n.t('Clients that watch have to list their keys again if they are behind.'),
      revision: current,
      age: 0,
    },
    ...recent.flatMap((found, index) =>
      found && found.revision > oldest
        ? [
            {
              label: labels[index] ?? '',
              description: l10n.t('from revision {0}', numberText(found.revision)),
              revision: found.revision,
              age: offered[index],
            },
          ]
        : [],
    ),
    { label: l10n.t('From a Revision…'), revision: undefined, age: undefined },
  ];
  const chosen = await showQuickPick(items, { title, placeHolder: l10n.t('Choose the history to keep') });
  if (chosen?.revision === undefined) {
    return chosen && askRevision({ oldest, current }, title);
  }
  const { revision, age } = chosen;
  return { revision, ...(age !== undefined && { age }) };
}

async function askRevision(
  { oldest, current }: { readonly oldest: bigint; readonly current: bigint },
  title: string,
): Promise<KeptHistory | undefined> {
  const typed = await showInputBox({
    title,
    prompt: l10n.t(
      'Enter the revision to keep. Earlier ones are removed. The current revision is {0}.',
      numberText(current),
    ),
    value: String(current),
    validateInput: text =>
      /^[1-9]\d{0,18}$/.test(text) && BigInt(text) > oldest && BigInt(text) <= current
        ? undefined
        : l10n.t(
            'Enter a revision from {0} to {1}. Earlier ones are already removed.',
            numberText(oldest + 1n),
            numberText(current),
          ),
  });
  return typed === undefined ? undefined : { revision: BigInt(typed) };
}
