/** The sentences of new entries of the journal. They are separate because they load the texts of all errors. */
import * as l10n from '@vscode/l10n';
import type { ClusterCondition } from '#core/health/clusterCondition';
import { errorSummary } from '#report/errors/errorSentences';
import { firstNames, nameText } from '#report/messageText';

/**
 * Returns sentences about how the condition of a cluster has changed. Returns none for the first check of a healthy
 * cluster.
 */
export function conditionSentences(before: ClusterCondition | undefined, now: ClusterCondition): readonly string[] {
  const names = ({ unreachable }: Pick<ClusterCondition, 'unreachable'> = { unreachable: [] }) =>
    firstNames(unreachable, 10, nameText);
  const { outage, alarm } = now;
  const sentences: (string | false)[] = [];
  if (names(before) !== names(now)) {
    sentences.push(
      names(now) === '' ? !outage && l10n.t('All members are reachable.') : l10n.t('Not reachable: {0}.', names(now)),
    );
  }
  if (before?.outage?.code !== outage?.code || before?.outage?.facts.isQuorumLost !== outage?.facts.isQuorumLost) {
    const lost = outage?.facts.isQuorumLost
      ? l10n.t('Quorum is lost.')
      : l10n.t('The cluster cannot be used: {0}.', errorSummary(outage));
    sentences.push(outage ? lost : l10n.t('The cluster is reachable and has a quorum again.'));
  }
  // During an outage, alarms cannot be read, so a missing alarm does not mean that it was disarmed.
  if (before?.alarm?.code !== alarm?.code && (alarm || !outage)) {
    const name = alarm?.code === 'cluster.noSpace' ? 'NOSPACE' : 'CORRUPT';
    sentences.push(alarm ? l10n.t('The alarm {0} is active.', name) : l10n.t('No alarm is active.'));
  }
  return sentences.filter(sentence => sentence !== false);
}
