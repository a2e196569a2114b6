/** What a health check takes over from a diagnosis of the nodes, so that the two agree. */

import * as l10n from '@vscode/l10n';
import { hasCode } from '#core/base/errors';
import { type Diagnosis, listProfiles } from '#core/diagnosis/diagnose';
import { isExplained } from '#core/diagnosis/finding';
import { describeMemberState } from '#report/memberStateText';
import { nameText } from '#report/messageText';
import type { NodeFindings } from '../capability';
import { describeCause, describeSymptom } from './describeCause';
import { symptomLevel } from './diagnosisVerdict';

export function summarizeNodes(diagnosis: Diagnosis): NodeFindings {
  const { cluster, causes, symptoms, states, unread } = diagnosis;
  // A health check measures speed, space and clocks itself.
  const faults = [
    ...causes.filter(cause => isExplained([cause])).map(cause => describeCause(diagnosis, cause).title),
    ...symptoms
      .filter(({ id }) => id === 'host-silent' || symptomLevel(cluster, id) === 'bad')
      .map(symptom => describeSymptom(diagnosis, symptom).title),
  ];
  const absent = [...states]
    .filter(([{ node }, { kind }]) => node && !['serving', 'learner', 'busy', 'notAsked'].includes(kind))
    .map(([{ name }, state]) => l10n.t('{0} does not serve: {1}', nameText(name), describeMemberState(state)));
  // A host without a member, such as a bastion, was read.
  const unreadHosts = unread.filter(
    ({ error }) =>
      hasCode(error, 'connection.tunnelDown', 'connection.tunnelRefused') && error.facts.reason !== 'nothingFound',
  );
  return {
    faults: faults.length > 0 ? faults : absent,
    isComplete: unreadHosts.length === 0 && listProfiles(diagnosis).every(({ isComplete }) => isComplete),
  };
}
