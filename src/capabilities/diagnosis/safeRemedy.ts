/** Passes a remedy that is printed through the safety rules, which a repair obeys too. */

import * as l10n from '@vscode/l10n';
import type { Diagnosis } from '#core/diagnosis/diagnose';
import { isOnlyVoter } from '#core/diagnosis/diagnosedCluster';
import type { Finding } from '#core/diagnosis/finding';
import { inferSetup } from '#core/diagnosis/inferSetup';
import type { KnownMember } from '#core/diagnosis/knownMember';
import { hasUnsharedWrites } from '#core/diagnosis/memberPosition';
import { hasQuorum, servesEmptyCluster } from '#core/diagnosis/membership';
import { findBrokenRule, type ProposedChange } from '#core/diagnosis/safetyRules';
import { isMajority } from '#core/health/memberState';
import type { StepKind } from '#core/nodes/nodeStep';
import { nameCommand } from '#report/nameCommand';
import type { CauseText } from './causeText';
import { adviseOnQuorum, namesOfMembers, othersAreNewer, type Remedy, writeRepairFor } from './remedies';

/** A distribution that manages its members changes them itself, after the step `requireMajority`. */
const stepsWithQuorum: readonly StepKind[] = ['addMember', 'removeMember', 'updateMember', 'requireMajority'];

function summarizeRemedy({ cluster }: Diagnosis, { members }: Finding, remedy: Remedy): ProposedChange<KnownMember> {
  const { steps = [], commands = [], alternative, plan, isChoice } = remedy;
  const all = [...steps, ...(alternative?.steps ?? [])];
  const restoresAll = !isChoice && (plan === 'restore' || plan === 'rebuild');
  const setAside = all.filter(({ kind }) => kind === 'setAside').map(({ node }) => node.peerUrl);
  // An only member is its own quorum as soon as it runs.
  const isAlone =
    members.length === 1 &&
    members.every(member => isOnlyVoter(cluster, member) && !servesEmptyCluster(cluster, member));
  const changesMembers =
    all.some(({ kind }) => stepsWithQuorum.includes(kind)) ||
    commands.some(command => command.startsWith('etcdscope member '));
  return {
    restoresAll,
    changesMembers: changesMembers && !isAlone,
    discarded: cluster.members.filter(member => restoresAll || setAside.includes(inferSetup(cluster, member).peerUrl)),
  };
}

/** Returns a text as it is, or with what to do first if its remedy would be unsafe in this cluster. */
export function makeRemedySafe(diagnosis: Diagnosis, cause: Finding, text: CauseText): CauseText {
  const { cluster, states } = diagnosis;
  const voters = cluster.voters ?? cluster.members;
  const sound = voters.filter(member => states.get(member)?.kind === 'serving' && !cause.members.includes(member));
  const broken = findBrokenRule(summarizeRemedy(diagnosis, cause, text), {
    hasQuorum: hasQuorum(cluster),
    // Without its members, a cause can be about those that serve.
    hasSoundMajority:
      isMajority(sound.length, voters.length) && (cause.members.length > 0 || cluster.main !== undefined),
    holdsUnsharedWrites: ({ position }) => hasUnsharedWrites(position),
    lacksVolume: ({ node }) => node?.unmountedVolume !== undefined,
  });
  if (!broken) {
    return text;
  }
  const { title, meaning } = text;
  const names = namesOfMembers(broken.members);
  switch (broken.rule) {
    case 'notMounted':
      return { title, meaning, remedy: l10n.t('FIRST mount the volume of {0}. Then diagnose again.', names) };
    case 'unsharedWrites':
      return {
        title,
        meaning,
        remedy: l10n.t('FIRST decide about the writes that only {0} has. Then diagnose again.', names),
        danger: l10n.t('Do not empty {0} before you have a copy of its data.', names),
      };
    case 'restoreBesideMajority':
      return { title, remedy: adviseOnReplacing(diagnosis, cause), danger: othersAreNewer(), plan: 'members' };
    case 'changeWithoutQuorum':
      return {
        title,
        meaning,
        remedy: adviseOnQuorum(cluster, cause.members),
        danger: l10n.t('Do not empty a member while there is no quorum: that member can have the newest data.'),
      };
  }
}

function adviseOnReplacing({ cluster }: Diagnosis, { members }: Finding): string {
  const majority = l10n.t('A majority of the members serves, so the cluster requires no restore.');
  if (members.length === 0) {
    return `${majority} ${l10n.t('Run {0} for all nodes, to find the member at fault.', nameCommand('diagnose --ssh'))}`;
  }
  const command = writeRepairFor(cluster, { replace: members.map(({ name }) => name) });
  return `${majority} ${l10n.t('Replace only {0}: {1}', namesOfMembers(members), command)}`;
}
