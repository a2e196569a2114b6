/** Causes in who the members are: restores, cluster IDs, the member list. */

import { addressOf, hostOfUrl } from '../../../nodes/urlParts';
import { currentRun, type DiagnosedCluster, isCalledBy, isRecent, memberWithId } from '../../diagnosedCluster';
import { isAfter, second } from '../../evidence';
import { certain, type Finding, isExplained, likely, type Rule } from '../../finding';
import { defaultPeerUrl } from '../../findingDetails';
import { absenceOf, type KnownMember, memberFlag, ownPeerUrl, restoreOf } from '../../knownMember';
import {
  findExitLine,
  findLastSignal,
  lastAbout,
  listUnresolvedFaults,
  type MemberRun,
  signalsOf,
} from '../../memberRun';

/**
 * Returns the peer URL of a member in the member list, with the line that has it. Its own list comes first: a restore
 * writes that.
 */
export function listedUrlOf(member: KnownMember) {
  const run = member.runs.findLast(({ id, peerUrls }) => id !== undefined && peerUrls.has(id));
  const id = run?.id ?? '';
  const evidence = run && (lastAbout(run, id, 'updated') ?? lastAbout(run, id, 'added'));
  return { url: run?.peerUrls.get(id) ?? member.listedUrl, evidence: evidence ?? member.listed?.evidence };
}

export const restoredWrongIdentity: Rule = ({ members, voters }) => {
  const joins = members
    .flatMap(member => signalsOf(currentRun(member), 'joinFailed'))
    .filter(({ detail }) => /^(?:localhost|127\.0\.0\.1|\[::1\]):2380$/.test(detail));
  const isGrowing = (voters?.length ?? 0) > 1 || members.length > 1;
  const wrong = members.flatMap(member => {
    const own = ownPeerUrl(member);
    const listed = listedUrlOf(member);
    const restore = restoreOf(member);
    const { id } = currentRun(member) ?? {};
    const hasTwin = id !== undefined && members.some(other => other !== member && currentRun(other)?.id === id);
    const host = hostOfUrl(own ?? memberFlag(member, 'advertise-client-urls'));
    const differs =
      listed.url !== undefined &&
      (own === undefined ? hasTwin && host !== hostOfUrl(listed.url) : addressOf(own) !== addressOf(listed.url));
    const isDefault = listed.url === defaultPeerUrl;
    // A member with the default URL works as long as it is alone.
    const isWrong = differs && (isDefault ? isGrowing : hasTwin || restore !== undefined);
    const lines = [listed.evidence, restore, findLastSignal(currentRun(member), 'identity'), joins[0]?.last];
    const run = currentRun(member);
    // Only a member with the same ID calls under that ID.
    const twinCall = run && id !== undefined && listed.url === undefined && lastAbout(run, id, 'unknownPeer');
    if (twinCall) {
      return [certain('restored-wrong-identity', [], [twinCall])];
    }
    return isWrong
      ? [(restore || hasTwin ? certain : likely)('restored-wrong-identity', [member], lines, { subject: listed.url })]
      : [];
  });
  const joiners = members.filter(
    member => findLastSignal(currentRun(member), 'joinFailed') && findExitLine(currentRun(member)),
  );
  const listed = members.filter(({ listedUrl }) => listedUrl === defaultPeerUrl);
  return wrong.length > 0 || joins.length === 0 || joiners.length === 0
    ? wrong
    : [likely('restored-wrong-identity', listed, [joins[0]?.last], { subject: defaultPeerUrl })];
};

function mismatchesOf(member: KnownMember) {
  const run = currentRun(member);
  const isCurrent = (own: MemberRun, peer: string) =>
    !isAfter(lastAbout(own, peer, 'connected'), lastAbout(own, peer, 'otherCluster'));
  return run
    ? signalsOf(run, 'otherCluster').filter(({ last, peer }) => isRecent(run, last) && isCurrent(run, peer))
    : [];
}

export const restoredAlone: Rule = ({ members }, earlier) => {
  const restored = members.filter(restoreOf);
  const others = members.filter(member => !restored.includes(member) && member.runs.length > 0);
  const mismatches = members.flatMap(mismatchesOf);
  return restored.flatMap(member => {
    const restore = restoreOf(member);
    const time = restore?.time ?? 0;
    const { voters = [] } = currentRun(member) ?? {};
    // With the same token and member list, even the IDs stay the same.
    const runsOn = others.some(other => {
      const run = currentRun(other);
      return (
        run?.id !== undefined &&
        voters.includes(run.id) &&
        run.from > 0 &&
        run.from < time &&
        run.to > time + 5 * second &&
        findLastSignal(run, 'ready')
      );
    });
    const isSplit = mismatches.length > 0 && (others.length > 0 || restored.length === 1);
    const own = currentRun(member);
    const isBehindLeader =
      findLastSignal(own, 'restored') && listUnresolvedFaults(own).some(({ reason }) => reason === 'raft-log-lost');
    return (isSplit || runsOn || isBehindLeader) && !isExplained(earlier, member)
      ? [certain('restored-alone', [member], [restore, (mismatchesOf(member)[0] ?? mismatches[0])?.last], { time })]
      : [];
  });
};

/** The flag is the remedy if the other members are gone, but not while they run. */
export const forcedNewCluster: Rule = ({ members }) =>
  members.flatMap(member => {
    const forced = findLastSignal(currentRun(member), 'forced');
    const ready = (run: MemberRun) =>
      signalsOf(run, 'ready')[0]?.first.time ?? (run.hasStart ? Number.MAX_VALUE : run.from);
    const running = members
      .filter(other => other !== member)
      .flatMap(({ runs }) => runs.filter(run => forced && ready(run) < forced.time && run.to > forced.time));
    return running.length > 0 ? [certain('forced-new-cluster', [member], [forced, ...running.map(findExitLine)])] : [];
  });

export const clusterIdMismatch: Rule = (cluster, earlier) => {
  const lines = cluster.members.flatMap(member => mismatchesOf(member).slice(0, 1)).map(({ last }) => last);
  // Only the start of a member shows whether it was restored.
  const isSeen = outsiders(cluster).every(member => currentRun(member)?.hasStart);
  // If every member is known to have the same cluster ID, the caller is none of them.
  const ids = cluster.voters?.map(member => member.answer?.clusterId ?? currentRun(member)?.clusterId) ?? [];
  const isStranger =
    ids.length > 1 && ids.every(id => id && id === ids[0]) && outsiders(cluster).every(({ runs }) => runs.length === 0);
  return lines.length === 0 || isStranger || earlier.some(({ id }) => id.startsWith('restored'))
    ? []
    : [(isSeen ? certain : likely)('cluster-id-mismatch', outsiders(cluster), lines)];
};

/** Returns the members that are not in the cluster of the majority; none if that is unknown. */
function outsiders(cluster: DiagnosedCluster): readonly KnownMember[] {
  const { members, runStates } = cluster;
  const peersOf = (member: KnownMember) => [
    ...new Set(mismatchesOf(member).flatMap(({ peer }) => memberWithId(cluster, peer) ?? [])),
  ];
  const sizeOf = (member: KnownMember) =>
    members.filter(other => currentRun(other)?.clusterId === currentRun(member)?.clusterId).length;
  const known = members.filter(member => currentRun(member)?.clusterId !== undefined);
  const largest = Math.max(...known.map(sizeOf));
  const witnesses = known.filter(
    member => runStates.get(member) === 'serving' && (currentRun(member)?.voters?.length ?? 2) > 1,
  );
  const candidates = [
    known.filter(member => sizeOf(member) < largest),
    members.filter(
      member =>
        peersOf(member).length > 1 ||
        (mismatchesOf(member).length > 0 && currentRun(member)?.voters?.length === 1 && known.length > 1),
    ),
    witnesses.flatMap(peersOf),
  ];
  return candidates.find(list => list.length > 0) ?? [];
}

export const listedAddressDiffers: Rule = (cluster, earlier) =>
  cluster.members.flatMap((member): readonly Finding[] => {
    const own = ownPeerUrl(member);
    const { url, evidence } = listedUrlOf(member);
    const failures = cluster.failures.filter(
      ({ to, signal }) => to === member && ['refused', 'noAnswer', 'noRoute'].includes(signal.reason ?? ''),
    );
    const lines = [...failures.map(({ signal }) => signal.last), evidence];
    // A name and an address can mean the same machine.
    const areAddresses = [own, url].every(each => /^[\d.]+$|:/.test(hostOfUrl(each)));
    if (isExplained(earlier, member) || url === defaultPeerUrl || own === defaultPeerUrl) {
      return [];
    }
    if (
      own !== undefined &&
      url !== undefined &&
      addressOf(own) !== addressOf(url) &&
      (failures.length > 0 || areAddresses)
    ) {
      return [certain('address-changed', [member], lines, { subject: url })];
    }
    const isElsewhere =
      own === undefined && failures.some(each => each.signal.reason === 'refused' && isCalledBy(each));
    return isElsewhere ? [likely('address-changed', [member], lines, { subject: url })] : [];
  });

/** A removed member of which only the others speak. */
export const removedPeer: Rule = cluster =>
  cluster.members.flatMap(witness => {
    const run = currentRun(witness);
    return signalsOf(run, 'rejectedRemoved').flatMap(({ peer, last }) => {
      const member = memberWithId(cluster, peer);
      const removal = run && lastAbout(run, peer, 'removed');
      // A member that runs while it is removed calls once more.
      const returns = run && isRecent(run, last, 600 * second) && (!removal || last.time - removal.time > 3 * second);
      const isReplaced = run && signalsOf(run, 'added').some(each => isAfter(each.last, last));
      return member && member.runs.length === 0 && returns && !isReplaced
        ? [certain('member-removed', [member], [last, removal], { time: removal?.time })]
        : [];
    });
  });

export const addedMemberNotStarted: Rule = (cluster, earlier) =>
  cluster.failures.flatMap(({ from, to, signal }) => {
    const run = currentRun(from);
    const { peer } = signal;
    const hasRun =
      from.runs.some(each => lastAbout(each, peer, 'connected')) || to.runs.some(each => findLastSignal(each, 'ready'));
    if (!run || hasRun || cluster.quorum !== 'lost' || isExplained(earlier, to) || !cluster.voters?.includes(to)) {
      return [];
    }
    const additions = from.runs.map(each =>
      isAfter(lastAbout(each, peer, 'added'), findLastSignal(each, 'ready')) && findLastSignal(each, 'ready')
        ? lastAbout(each, peer, 'added')
        : undefined,
    );
    const added = additions.find(Boolean) ?? (to.listed?.name === '' ? to.listed.evidence : undefined);
    // Hardly anybody runs two members on purpose.
    const hasCalled = signalsOf(run, 'rejected').some(({ detail }) => detail.endsWith(` ${hostOfUrl(signal.detail)}`));
    const isSecond = !hasCalled && cluster.voters.length === 2 && !run.hasStart && signal.reason === 'refused';
    return added || isSecond
      ? [(added ? certain : likely)('added-member-not-started', [to], [added, signal.last], { time: added?.time })]
      : [];
  });

export const learnerNotPromoted: Rule = (cluster, earlier) => {
  const runs = cluster.members.flatMap(member => currentRun(member) ?? []).sort((a, b) => a.to - b.to);
  const newest = runs
    .filter(({ voters }) => voters)
    .sort((a, b) => (findLastSignal(a, 'configuration')?.time ?? 0) - (findLastSignal(b, 'configuration')?.time ?? 0))
    .at(-1);
  const printed = cluster.members.filter(({ listed }) => listed?.isLearner && listed.name !== '');
  const learners = newest?.learners?.flatMap(id => memberWithId(cluster, id) ?? []) ?? printed;
  const hasJoined = (member: KnownMember) =>
    cluster.runStates.get(member) === 'serving' ||
    (member.runs.length === 0 && !cluster.failures.some(({ to }) => to === member));
  const refusal = [...runs.flatMap(run => signalsOf(run, 'tooManyLearners')), ...cluster.clientErrors].find(
    ({ reason }) => reason === 'learner',
  )?.last;
  const waiting = learners.filter(hasJoined);
  const isUnknown = refusal !== undefined && newest === undefined;
  const lines = [refusal, findLastSignal(newest, 'configuration'), waiting[0]?.listed?.evidence];
  return (waiting.length > 0 || isUnknown) && !isExplained(earlier)
    ? [(refusal && !isUnknown ? certain : likely)('learner-not-promoted', waiting, lines)]
    : [];
};

export const quorumLost: Rule = ({ voters, members, runStates, failures, quorum }, earlier) => {
  // Without a member list, those of which a member without a leader speaks are probably all.
  const isUnled = quorum !== 'kept' && members.some(member => runStates.get(member) === 'leaderless');
  const all = voters ?? (isUnled ? members : []);
  const down = all.filter(member => runStates.get(member) === 'down');
  const lines = down.map(
    member =>
      findExitLine(currentRun(member)) ??
      absenceOf(member) ??
      failures.findLast(({ to }) => to === member)?.signal.last,
  );
  return all.length > down.length && down.length >= all.length / 2 && !isExplained(earlier)
    ? [(voters ? certain : likely)('quorum-lost', down, lines)]
    : [];
};
