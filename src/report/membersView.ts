/** The members of a cluster as the dashboard shows them. */
import type { Level } from './verdict';

/** The maximum number of members to display. etcd recommends at most seven (etcd.io, FAQ, "maximum cluster size"). */
export const maxMembers = 32;
/** The maximum number of samples of each series: one hour with a sample every three seconds. */
export const maxSamples = 1_200;

/** The measurements of each member over time. */
export const seriesNames = [
  'readLatency',
  'databaseSize',
  'raftIndexRate',
  'leaderChanges',
  'walFsyncP50',
  'walFsyncP99',
  'backendCommitP50',
  'backendCommitP99',
  'peerRoundTripP50',
  'peerRoundTripP99',
  'proposalsPending',
  'proposalsFailed',
  'slowApplies',
  'watchers',
  'keys',
] as const;
export type SeriesName = (typeof seriesNames)[number];

/** One value of a member. */
export interface FactView {
  readonly text: string;
  /** The tooltip. */
  readonly detail?: string;
  readonly level?: Level;
}

export const factNames = [
  'version',
  'storage',
  'latency',
  'term',
  'index',
  'lag',
  'applied',
  'size',
  'inUse',
  'reclaimable',
  'quota',
  'certificate',
] as const;
export type FactName = (typeof factNames)[number];

/** The labels of the facts, on the page and in copied text. */
export const factLabels = (l10n: { t(message: string): string }): Readonly<Record<FactName, string>> => ({
  version: l10n.t('Version'),
  storage: l10n.t('storage'),
  latency: l10n.t('read'),
  term: l10n.t('term'),
  index: l10n.t('index'),
  lag: l10n.t('lag'),
  applied: l10n.t('applied'),
  size: l10n.t('size'),
  inUse: l10n.t('in use'),
  reclaimable: l10n.t('reclaimable'),
  quota: l10n.t('quota'),
  certificate: l10n.t('Certificate'),
});

export type Role = 'leader' | 'follower' | 'learner' | 'unstarted' | 'unknown';

export interface NoteView {
  readonly level: Level;
  readonly text: string;
}

export interface MemberView {
  /** Identifies the member in messages and in its series. */
  readonly key: string;
  readonly name: string;
  /** In hexadecimal, as in etcdctl; empty if only an endpoint is known. */
  readonly id: string;
  readonly endpoints: readonly string[];
  readonly role: Role;
  readonly roleText: string;
  readonly reach: 'reachable' | 'partly' | 'unreachable';
  readonly reachText: string;
  readonly reachLevel: Level;
  readonly facts: Readonly<Record<FactName, FactView>>;
  /** The fractions of the quota that are in use, and that a defragmentation would free. */
  readonly database?: { readonly inUse: number; readonly reclaimable: number; readonly level: Level };
  /** Errors, alarms and reasons for unknown values, worst first. */
  readonly notes: readonly NoteView[];
}

export interface SeatView {
  readonly key: string;
  readonly name: string;
  readonly role: Role;
  /** True if it is reachable and serves reads. */
  readonly isUp: boolean;
  /** True if it answers, even if it cannot serve reads because other members are down. */
  readonly isReachable: boolean;
  readonly stateText: string;
}

export interface QuorumView {
  readonly level: Level;
  readonly sentence: string;
  readonly detail: string;
  /** The number of votes that a decision requires. */
  readonly needed: number;
  /** The voting members: first those that serve reads, then other reachable ones. */
  readonly voters: readonly SeatView[];
  readonly learners: readonly SeatView[];
  readonly notes: readonly NoteView[];
  /** The command that fixes the problem in `sentence`. */
  readonly remedy?: 'diagnose' | 'freeSpace' | 'moveLeader';
}

export interface TileView {
  readonly label: string;
  readonly value: string;
  readonly detail: string;
  readonly level?: Level;
}

export interface DashboardView {
  readonly phase: 'connecting' | 'live' | 'failed' | 'closed';
  readonly connectionId: string;
  /** The name of the connection. */
  readonly name: string;
  /** False for read-only connections. */
  readonly isWritable: boolean;
  readonly facts: readonly string[];
  /** The reason why data is missing. */
  readonly problem?: string;
  /** True if the cluster no longer answers, so that the tiles and the members are the last known ones. */
  readonly isStale?: boolean;
  readonly quorum?: QuorumView;
  readonly tiles: readonly TileView[];
  readonly members: readonly MemberView[];
  /** The metrics that are missing from the charts, and why. */
  readonly metricsNotes: readonly NoteView[];
}

export interface ChartedMember {
  readonly key: string;
  readonly name: string;
}

/** The values at one point in time; null if unknown. */
export type SampleValues = Readonly<Record<SeriesName, number | null>>;

export interface SampleView {
  /** In milliseconds since 1970. */
  readonly time: number;
  readonly members: readonly (ChartedMember & { readonly values: SampleValues })[];
}

export interface HistoryView {
  /** In milliseconds since 1970, ascending. */
  readonly times: readonly number[];
  readonly members: readonly (ChartedMember & {
    readonly series: Readonly<Record<SeriesName, readonly (number | null)[]>>;
  })[];
}
