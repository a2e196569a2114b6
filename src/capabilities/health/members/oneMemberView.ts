import * as l10n from '@vscode/l10n';
import type { MemberFacts } from '#core/health/healthFacts';
import { findMemberReadProblem } from '#core/health/judgeMembers';
import { memberSpaceOf } from '#core/health/memberSpace';
import type { MemberState } from '#core/health/memberState';
import type { HealthThresholds } from '#core/health/thresholds';
import { problemText } from '#report/errors/problemText';
import { describeMemberState } from '#report/memberStateText';
import { type FactName, type FactView, factNames, type MemberView } from '#report/membersView';
import { bytesText, numberText, shortened, textLanguage } from '#report/messageText';
import { shareText } from '#report/quantityText';
import type { Level } from '#report/verdict';
import { isRefused, memberIdText, memberKey, memberName, readTimeText, roundTripText } from '../../memberFacts';
import { localTime } from '../../timeSpanTexts';
import { memberNotes } from './memberNotes';
import { quotaText } from './quotaText';
import { chooseLevel, rateConcerns, type ViewContext } from './viewContext';

const millisecondsPerDay = 24 * 60 * 60 * 1000;
export const maxEndpoints = 8;

export interface KnownMember {
  readonly member: MemberFacts;
  /**
   * When it last returned a status, in milliseconds since 1970; undefined if it never did. It may have been up for
   * longer: members are only checked while a view of their cluster is visible.
   */
  readonly checkedAt?: number;
  /** The time of the first check after that, in which it returned none. */
  readonly missedAt?: number;
}

export function findKnown(known: readonly KnownMember[] | undefined, member: MemberFacts): KnownMember | undefined {
  return known?.find(each => memberKey(each.member) === memberKey(member));
}

/** Facts about the cluster that a member is compared with. */
export interface MemberSurroundings {
  readonly state: MemberState;
  /** Absent if it has never answered this page. */
  readonly known?: KnownMember | undefined;
  /** The highest raft index that any member reported. */
  readonly highestIndex: bigint;
  /** The level to show if this member has failed. */
  readonly failed: Level;
  /** True if the cluster has no other member. */
  readonly isOnly: boolean;
}

/** Returns the row of a member, from its own answers. Unknown facts are empty. */
export function memberView(member: MemberFacts, surroundings: MemberSurroundings, context: ViewContext): MemberView {
  const { highestIndex, failed } = surroundings;
  const role = roleOf(member);
  const { inUse, reclaimable, quota, quotaSource, size } = memberSpaceOf(member);
  return {
    key: memberKey(member),
    name: memberName(member),
    id: memberIdText(member.id),
    endpoints: member.endpoints.slice(0, maxEndpoints).map(({ url }) => shortened(url)),
    role,
    roleText: roleText(role),
    ...reachOf(member, surroundings, context),
    reachLevel: reachLevelOf(member, surroundings),
    facts: {
      ...noFacts,
      ...statusFigures(member, highestIndex, context),
      ...spaceFigures(member, context),
      latency: latencyFact(member, context),
      certificate: certificateFact(member, context),
    },
    ...(inUse !== undefined &&
      quota !== undefined &&
      size !== undefined && {
        database: {
          inUse: inUse / quota,
          reclaimable: (reclaimable ?? 0) / quota,
          level: quotaSource === 'assumed' ? 'good' : chooseLevel(size / quota, context.thresholds.quotaUse),
        },
      }),
    notes: memberNotes(member, failed, context),
  };
}

export function roleOf(member: MemberFacts): MemberView['role'] {
  if (!member.isStarted) {
    return 'unstarted';
  }
  return member.role ?? (member.isLearner ? 'learner' : 'unknown');
}

export function roleText(role: MemberView['role']): string {
  const texts: Readonly<Record<MemberView['role'], string>> = {
    leader: l10n.t('Leader'),
    follower: l10n.t('Follower'),
    learner: l10n.t('Learner'),
    unstarted: l10n.t('Not started'),
    unknown: '',
  };
  return texts[role];
}

/** Returns whether the member is reachable, or why not. */
export function reachOf(
  member: MemberFacts,
  { state, known }: Pick<MemberSurroundings, 'state' | 'known'>,
  context: ViewContext,
): Pick<MemberView, 'reach' | 'reachText'> {
  if (state.kind === 'diverged' || state.kind === 'cutOff' || state.kind === 'busy') {
    return {
      reach: member.endpoint === undefined ? 'unreachable' : 'partly',
      reachText: capitalized(describeMemberState(state)),
    };
  }
  if (member.endpoint === undefined) {
    return { reach: 'unreachable', reachText: describeAbsence(member, known, context) };
  }
  if (member.status.problem) {
    return {
      reach: 'partly',
      reachText: isRefused(member) ? l10n.t('Status not permitted') : l10n.t('Status not reported'),
    };
  }
  if (state.kind === 'silent') {
    return { reach: 'partly', reachText: l10n.t('Does not serve reads') };
  }
  return { reach: 'reachable', reachText: l10n.t('Reachable') };
}

/**
 * The summary of an error is meant for a first connection. For a member that has answered before, the time says more.
 */
function describeAbsence(
  { status: { problem } }: MemberFacts,
  known: KnownMember | undefined,
  context: ViewContext,
): string {
  // A load balancer leads to a different member each time, and a member with an invalid certificate is running.
  const saysMore =
    problem?.code.startsWith('tls.') || problem?.facts.reason === 'behindBalancer' || known?.member.isEndpointShared;
  if (problem && (saysMore || known?.checkedAt === undefined)) {
    return capitalized(problemText(problem, context).summary);
  }
  return known?.missedAt === undefined
    ? l10n.t('Not reachable')
    : l10n.t('Not reachable since {0}', localTime(known.missedAt, context.now));
}

function reachLevelOf(member: MemberFacts, { state, failed, isOnly }: MemberSurroundings): Level {
  switch (state.kind) {
    case 'serving':
    case 'learner':
      return member.status.problem ? 'warning' : 'good';
    case 'diverged':
      return 'bad';
    case 'notAsked':
    case 'unstarted':
      return 'information';
    default:
      // A member that answers but serves no reads usually waits for those that are down.
      return member.endpoint === undefined || isOnly ? failed : 'warning';
  }
}

type Figures<Names extends FactName> = Readonly<Record<Names, FactView>>;

const unknown: FactView = { text: '' };

export const noFacts = Object.fromEntries(factNames.map(name => [name, unknown])) as MemberView['facts'];

function statusFigures(
  { status }: MemberFacts,
  highestIndex: bigint,
  { thresholds }: ViewContext,
): Figures<'version' | 'storage' | 'term' | 'index' | 'lag' | 'applied'> | undefined {
  if (!status.value) {
    return undefined;
  }
  const { version, raftTerm, raftIndex, raftAppliedIndex } = status.value;
  const lag = highestIndex > raftIndex ? highestIndex - raftIndex : 0n;
  // The server reads the two indexes one after the other, so the applied index can be the higher one.
  const waiting = raftIndex > raftAppliedIndex ? raftIndex - raftAppliedIndex : 0n;
  return {
    version: { text: shortened(version) },
    storage: storageFact(status.value),
    term: { text: numberText(raftTerm) },
    index: { text: numberText(raftIndex) },
    lag: {
      text: numberText(lag),
      detail: l10n.t('Entries behind the most advanced member'),
      ...rateConcerns(Number(lag), thresholds.raftIndexLag),
    },
    applied: {
      text: numberText(raftAppliedIndex),
      detail: l10n.t('{entries} committed entries are not applied yet', { entries: numberText(waiting) }),
      ...rateConcerns(Number(waiting), thresholds.appliedLag),
    },
  };
}

function latencyFact(member: MemberFacts, context: ViewContext): FactView {
  const { linearizableRead: read } = member;
  const problem = findMemberReadProblem(member);
  return read.value === undefined
    ? {
        text: '',
        detail: problem ? problemText(problem, context).sentence : l10n.t('Learners do not serve linearizable reads.'),
      }
    : {
        text: readTimeText(read.value, member),
        detail: l10n.t(
          'A linearizable read, without the round trip of {0} from this machine',
          roundTripText(member) ?? '',
        ),
        ...rateConcerns(read.value, context.thresholds.readLatency),
      };
}

/**
 * Returns the storage version, which is reported since 3.6. It differs from the server version during an upgrade or a
 * downgrade.
 */
function storageFact({ storageVersion, downgrade }: NonNullable<MemberFacts['status']['value']>): FactView {
  if (downgrade?.isEnabled) {
    const target = shortened(downgrade.targetVersion);
    return { text: l10n.t('{version}, to {target}', { version: storageVersion ?? '', target }), level: 'warning' };
  }
  return { text: shortened(storageVersion ?? '') };
}

function certificateFact({ certificate, endpoint }: MemberFacts, context: ViewContext): FactView {
  const { now, thresholds } = context;
  if (!certificate) {
    return endpoint === undefined
      ? unknown
      : { text: l10n.t('unencrypted HTTP'), detail: l10n.t('The connection does not use TLS.') };
  }
  if (!certificate.value) {
    return { text: '', detail: problemText(certificate.problem, context).sentence };
  }
  const { validTo, subject } = certificate.value;
  const days = Math.floor((validTo - now) / millisecondsPerDay);
  const date = new Date(validTo).toLocaleDateString(textLanguage, { dateStyle: 'long' });
  return {
    text: daysText(days),
    detail: l10n.t("'{subject}' is valid to {date}", { subject: shortened(subject), date }),
    ...rateConcerns(days, thresholds.certificateExpiry),
  };
}

function daysText(days: number): string {
  if (days < 0) {
    return l10n.t('expired');
  }
  return days === 1 ? l10n.t('1 day') : l10n.t('{days} days', { days: days.toLocaleString(textLanguage) });
}

function spaceFigures(
  member: MemberFacts,
  { thresholds }: ViewContext,
): Figures<'size' | 'inUse' | 'reclaimable' | 'quota'> {
  const { size, inUse, reclaimable, quota, quotaSource } = memberSpaceOf(member);
  const bytes = (value: number | undefined) => (value === undefined ? '' : bytesText(value));
  const share = size && reclaimable !== undefined ? reclaimable / size : undefined;
  const used = size !== undefined && quota !== undefined ? size / quota : undefined;
  return {
    size: { text: bytes(size) },
    inUse: { text: bytes(inUse) },
    reclaimable: {
      text: share === undefined ? '' : shareText(share, textLanguage),
      detail: l10n.t('Defragmentation would free {size}', { size: bytes(reclaimable) }),
      ...(reclaimable !== undefined &&
        isWorthDefragmenting(reclaimable, share, thresholds) && { level: 'warning' as const }),
    },
    quota: {
      text: used === undefined ? '' : quotaText(used, member),
      ...(quotaSource === 'default' && { detail: l10n.t('No quota is set; this is the default of etcd.') }),
      ...(quotaSource === 'assumed' && {
        detail: l10n.t('The member does not report its quota; this is the default of etcd.'),
      }),
      // No warning for an assumed quota, because the actual one may be different.
      ...(used !== undefined && quotaSource !== 'assumed' && rateConcerns(used, thresholds.quotaUse)),
    },
  };
}

/** Returns true if a defragmentation is worthwhile. If it frees little, the share of free space does not matter. */
function isWorthDefragmenting(
  bytes: number,
  share: number | undefined,
  { noticeableSpace, reclaimableSpace }: HealthThresholds,
): boolean {
  return (
    share !== undefined &&
    chooseLevel(bytes, noticeableSpace) !== 'good' &&
    chooseLevel(share, reclaimableSpace) !== 'good'
  );
}

function capitalized(text: string): string {
  return text.charAt(0).toLocaleUpperCase(textLanguage) + text.slice(1);
}
