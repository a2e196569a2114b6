/** Says what has become of restored keys: the fact, its reason, and what to do. */

import * as l10n from '@vscode/l10n';
import { groupBy } from '#core/base/collections';
import { keyText } from '#core/keyspace/keyText';
import type { RestorationCheck, RestoredFinding } from '#core/restoration/checkRestored';
import { quoted } from '#report/keyInput';
import { firstTexts, keysText, nameText, numberText, numberTexts } from '#report/messageText';
import { type ClusterChange, refusedChange } from '../../clusterChange';

/** Maximum number of keys that each part of the list names. */
const maxListed = 5000;

type Problem = RestoredFinding['problem'];

/** The most serious ones first: a workload writes to an empty volume while nobody notices. */
const problems: readonly Problem[] = ['otherVolume', 'lostVolume', 'deleted', 'terminating', 'replaced'];

/**
 * Returns the message about a check.
 * @param after The time since the keys were written, such as "60 seconds".
 */
export function verdictText({ kept, findings, reason }: RestorationCheck, after: string): string {
  const total = kept.length + findings.length;
  if (findings.length === 0 && reason) {
    return l10n.t('Still there after {after}: {total} restored keys. The others could not be checked.', {
      total: numberText(total),
      after,
    });
  }
  if (findings.length === 0) {
    return total === 1
      ? l10n.t('The restored key is still there after {after}.', { after })
      : l10n.t('All {total} restored keys are still there after {after}.', { total: numberText(total), after });
  }
  const groups = groupsOf(findings);
  const [worst] = groups;
  const named = problems.flatMap(problem => {
    const keys = findings.filter(each => each.problem === problem).map(({ key }) => key);
    return keys.length > 0 ? [labelled(problem, namesOf(keys, total))] : [];
  });
  return [
    ...named,
    worst?.reason,
    groups.some(({ reason }) => reason !== worst?.reason) ? l10n.t('There are further reasons.') : undefined,
  ]
    .filter(Boolean)
    .join(' ');
}

/** Returns the lines that list every key. */
export function detailLines({ kept, findings }: RestorationCheck): readonly string[] {
  const list = (heading: string, lines: readonly string[]) => ['', heading, ...firstTexts(lines, maxListed)];
  return [
    ...groupsOf(findings).flatMap(({ problem, reason, members }) =>
      list(`${labelled(problem, keysText(members.length))} ${reason}`, members.map(findingLine)),
    ),
    ...(kept.length > 0
      ? list(l10n.t('Still there: {keys}.', { keys: keysText(kept.length) }), kept.map(keyText))
      : []),
  ];
}

interface FindingGroup {
  readonly problem: Problem;
  readonly reason: string;
  readonly members: readonly RestoredFinding[];
}

/**
 * Puts findings together that have the same problem for the same reason: the most serious problems first, then the most
 * frequent reasons.
 */
function groupsOf(findings: readonly RestoredFinding[]): readonly FindingGroup[] {
  const groups = [...groupBy(findings, ({ problem, cause = '' }) => `${problem} ${cause}`).values()].map(members => {
    const first = members[0] as RestoredFinding;
    return { problem: first.problem, reason: reasonText(first), members };
  });
  return groups.sort(
    (a, b) => problems.indexOf(a.problem) - problems.indexOf(b.problem) || b.members.length - a.members.length,
  );
}

function labelled(problem: Problem, keys: string): string {
  switch (problem) {
    case 'otherVolume':
      return l10n.t('Not bound to the volume with its data: {keys}.', { keys });
    case 'lostVolume':
      return l10n.t('Volume lost: {keys}.', { keys });
    case 'deleted':
      return l10n.t('Deleted again: {keys}.', { keys });
    case 'terminating':
      return l10n.t('Being deleted again: {keys}.', { keys });
    case 'replaced':
      return l10n.t('Deleted, and created again as a new object: {keys}.', { keys });
  }
}

function namesOf(keys: readonly Uint8Array[], total: number): string {
  const key = quoted(keys[0] as Uint8Array);
  if (total === 1) {
    return key;
  }
  const names = { key, ...numberTexts({ count: keys.length, total }) };
  return keys.length === 1
    ? l10n.t('1 of {total} restored keys, {key}', names)
    : l10n.t('{count} of {total} restored keys, such as {key}', names);
}

/** Returns why it has happened, and what to do. */
function reasonText({ problem, cause, owner, volume = '' }: RestoredFinding): string {
  if (problem === 'otherVolume') {
    return l10n.t(
      'A controller created the claim anew, with a different volume. Scale down the workload, and keep the former volume ({volume}).',
      { volume: nameText(volume) },
    );
  }
  if (problem === 'lostVolume') {
    return l10n.t('The volume does not exist, or belongs to a different claim. Restore its PersistentVolume as well.');
  }
  const name = owner ? nameText(`${owner.kind}/${owner.name}`) : '';
  switch (cause) {
    case 'namespace':
      return terminatingNamespaceText();
    case 'definition':
      return l10n.t('The CustomResourceDefinition is being deleted. Restore it first, then the keys again.');
    case 'ownerMissing':
      return l10n.t(
        'Kubernetes deletes objects whose owner does not exist ({owner}). Restore them together with their owner.',
        { owner: name },
      );
    case 'ownerRemembered':
      return l10n.t(
        'Until kube-controller-manager restarts, it remembers that the owner was deleted ({owner}), and deletes what belongs to it. Restart kube-controller-manager, then restore the keys again.',
        { owner: name },
      );
    case 'finishedJob':
      return l10n.t(
        'Kubernetes deletes finished Jobs after their ttlSecondsAfterFinished, or when their CronJob has newer ones. Nothing has to be done.',
      );
    case 'requested':
      return l10n.t('A client requested this from the API server, whose audit log shows which one.');
    case 'client':
      return l10n.t(
        'A controller or a different client did this. The audit log of the API server shows which one. It can be a tool that synchronizes the cluster, such as Argo CD or Flux.',
      );
    default:
      return l10n.t('The reason is unknown, because the history of these keys cannot be read.');
  }
}

function findingLine({ key, owner, volume }: RestoredFinding): string {
  const notes = [owner && `${owner.kind}/${owner.name}`, volume].filter(note => note !== undefined).map(nameText);
  return notes.length > 0 ? `${keyText(key)}  (${notes.join(', ')})` : keyText(key);
}

export function terminatingNamespaceRefusal(): ClusterChange<never> {
  return refusedChange(l10n.t('Nothing was written.'), terminatingNamespaceText());
}

function terminatingNamespaceText(): string {
  return l10n.t('The namespace is being deleted. Wait until it is gone, then restore the keys again.');
}
