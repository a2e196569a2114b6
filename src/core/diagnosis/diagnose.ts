/**
 * Finds out why an etcd does not work, from its answers, files and logs. A new cause is one rule here, or one row of a
 * table in `logs`.
 */

import { groupBy } from '../base/collections';
import type { MemberState } from '../health/memberState';
import type { NodeProfile } from '../nodes/nodeProfile';
import { hideCredentials } from '../secrets/secretText';
import type { DiagnosedCluster } from './diagnosedCluster';
import type { DiagnosticFile } from './diagnosticFile';
import type { Evidence } from './evidence';
import { type CauseId, certain, type Finding, type RemarkId, type Rule, type SymptomId } from './finding';
import { assembleCluster } from './internal/assembleCluster';
import { decideStates } from './internal/decideStates';
import { readDiagnostics, type UnreadFile } from './internal/readDiagnostics';
import {
  answeredSpaceAlarm,
  answersForOtherCluster,
  neverStarted,
  silentMachines,
  startedEmpty,
  startedEmptyByLog,
} from './internal/rules/answerRules';
import { certificates, schemeMismatch, unreachablePeers } from './internal/rules/connectionRules';
import { alarms, clockSkew, expensiveReads, refusedRequests, slowMember } from './internal/rules/loadRules';
import {
  addedMemberNotStarted,
  clusterIdMismatch,
  forcedNewCluster,
  learnerNotPromoted,
  listedAddressDiffers,
  quorumLost,
  removedPeer,
  restoredAlone,
  restoredWrongIdentity,
} from './internal/rules/membershipRules';
import {
  duplicateManifest,
  forcedByFlag,
  invalidManifest,
  lostAddress,
  missingManifest,
  nodeCertificates,
  stoppedService,
  unmountedVolume,
} from './internal/rules/nodeRules';
import { otherErrors, remarks, symptoms } from './internal/rules/otherFindings';
import { checkAgainstAnswers, isCoveredBy } from './internal/rules/overruling';
import { findPastTrouble } from './internal/rules/pastRules';
import {
  dataOfOtherCluster,
  dataOfOtherMember,
  missingData,
  newestDataUnused,
  unsharedWrites,
} from './internal/rules/positionRules';
import { programCause } from './internal/rules/programRules';
import { olderThanData, skippedRelease } from './internal/rules/releaseRules';
import { refusedInFiles, refusedInLog } from './internal/rules/settingRules';
import { damagedDirectory, faultInFiles, ownFault, stoppedFromOutside } from './internal/rules/startRules';
import { differentAuthority, differentData, resetNode, unlistedNode } from './internal/rules/stateRules';
import { apiServerMismatch, podMismatch, processState } from './internal/rules/staticPodRules';
import { listUnquotedErrors } from './internal/unquotedErrors';
import type { KnownMember } from './knownMember';
import { signalsOf } from './memberRun';

export interface Diagnosis {
  readonly cluster: DiagnosedCluster;
  /** Of the members that the cluster has now, and of those whose nodes were probed. */
  readonly states: ReadonlyMap<KnownMember, MemberState>;
  /** Only first causes, the gravest first. */
  readonly causes: readonly Finding[];
  readonly symptoms: readonly Finding<SymptomId>[];
  readonly remarks: readonly Finding<RemarkId>[];
  /** The number of lines about lost connections, elections and waiting reads since the first evidence of a cause. */
  readonly consequences: number;
  /**
   * The last lines and the distinct errors that no finding quotes, the most recent first. `count` is 0 for a line that
   * is no error.
   */
  readonly errors: readonly (Evidence & { readonly count: number })[];
  readonly unread: readonly UnreadFile[];
}

/**
 * What members answer and what their nodes have now. In both lists, a cause comes before those that can be its
 * consequences.
 */
const presentRules: readonly Rule[] = [
  unmountedVolume,
  dataOfOtherMember,
  forcedByFlag,
  newestDataUnused,
  unsharedWrites,
  resetNode,
  duplicateManifest,
  invalidManifest,
  missingManifest,
  startedEmpty,
  answersForOtherCluster,
  dataOfOtherCluster,
  lostAddress,
  silentMachines,
  neverStarted,
  differentAuthority,
  nodeCertificates,
  podMismatch,
  processState,
  apiServerMismatch,
  differentData,
  answeredSpaceAlarm,
];

/** What logs and copies of files show. The answers of the members overrule it. */
const recordedRules: readonly Rule[] = [
  restoredWrongIdentity,
  restoredAlone,
  forcedNewCluster,
  olderThanData,
  skippedRelease,
  refusedInLog,
  ownFault,
  damagedDirectory,
  refusedInFiles,
  faultInFiles,
  removedPeer,
  unlistedNode,
  clusterIdMismatch,
  startedEmptyByLog,
  listedAddressDiffers,
  schemeMismatch,
  certificates,
  addedMemberNotStarted,
  missingData,
  unreachablePeers,
  programCause,
  stoppedService,
  stoppedFromOutside,
  quorumLost,
  alarms,
  slowMember,
  expensiveReads,
  clockSkew,
  learnerNotPromoted,
  refusedRequests,
];

const maxEvidence = 4;
const maxErrors = 50;
/** Characters. */
const maxText = 300;

/**
 * Reads the diagnostic data once, in memory that does not grow with the size of a log. The evidence has no credentials.
 * @param now The time at which certificates are judged, in milliseconds since 1970.
 * @throws EtcdscopeError `cancelled`, and what `diagnostics` throws.
 */
export async function diagnose(
  diagnostics: AsyncIterable<DiagnosticFile>,
  { now = Date.now(), signal }: { readonly now?: number | undefined; readonly signal?: AbortSignal | undefined } = {},
): Promise<Diagnosis> {
  const { files, unread } = await readDiagnostics(diagnostics, signal);
  const cluster = assembleCluster(files, now);
  const { causes, overruled } = findCauses(cluster);
  const unexplained = symptoms(cluster, causes);
  const current = [...causes, ...unexplained];
  const since = Math.min(...causes.flatMap(({ evidence }) => evidence.map(({ time }) => time || cluster.end)));
  const echoes = cluster.members
    .flatMap(({ runs }) => runs)
    .flatMap(run =>
      signalsOf(
        run,
        'peerFailed',
        'rejected',
        'rejectedRemoved',
        'otherCluster',
        'noLeader',
        'voteRequest',
        'readRetry',
        'readTimeout',
      ),
    )
    .filter(
      ({ last, reason, kind }) =>
        last.time >= since - 60_000 && (kind !== 'rejected' || (reason ?? 'closed') !== 'closed'),
    );
  const isDisturbed = causes.some(({ members }) => members.length > 0) || cluster.failures.length > 0;
  const shown = {
    causes: merged(causes.toSorted((a, b) => rankCause(cluster, a) - rankCause(cluster, b))),
    symptoms: merged(unexplained),
  };
  const quoted = [...shown.causes, ...shown.symptoms].flatMap(({ evidence }) => evidence);
  const errors = listUnquotedErrors(cluster, quoted).slice(0, maxErrors);
  return {
    cluster,
    states: decideStates(cluster, causes),
    ...shown,
    errors: errors.map(({ line, count }) => ({ ...quoteLine(line), count })),
    remarks: merged([
      ...findPastTrouble(cluster, current),
      ...(current.length === 0 ? [...overruled, ...otherErrors(cluster)] : []),
      ...remarks(cluster, causes),
    ]),
    consequences: isDisturbed ? echoes.reduce((sum, { count }) => sum + count, 0) : 0,
    unread,
  };
}

/**
 * The rules find causes in the order of their weight, with two exceptions. A learner costs no vote. A member that was
 * removed costs none either, and cannot return before the quorum does.
 */
function rankCause({ quorum }: DiagnosedCluster, { id }: Finding): number {
  return Number(id === 'learner-not-started' || (id === 'member-removed' && quorum === 'lost'));
}

function findCauses(cluster: DiagnosedCluster): {
  causes: readonly Finding[];
  overruled: readonly Finding<RemarkId>[];
} {
  const causes: Finding[] = [];
  for (const rule of presentRules) {
    causes.push(...rule(cluster, causes));
  }
  const proven = [...causes];
  const overruled: Finding<RemarkId>[] = [];
  for (const rule of recordedRules) {
    for (const found of rule(cluster, causes).filter(each => !isCoveredBy(proven, each))) {
      const checked = checkAgainstAnswers(cluster, found);
      if (checked) {
        causes.push(checked);
      } else {
        const periods = found.evidence.map(({ time }) => ({ from: time, to: time }));
        overruled.push(certain('overruled', found.members, found.evidence, { periods }));
      }
    }
  }
  return { causes, overruled };
}

/** The texts of these causes name their subject as one file, flag or unit, which can differ between the members. */
const causesWithOwnSubject: readonly string[] = [
  'volume-not-mounted',
  'data-of-other-member',
  'manifest-duplicate',
  'manifest-invalid',
  'manifest-missing',
  'service-stopped',
  'data-dir-not-mounted',
  'probe-port-differs',
  'api-server-setting',
  'settings-unreadable',
  'cert-unreadable',
  'cert-issuer-usage',
  'unknown-flag',
  'env-shadows-flag',
  'listen-name-unknown',
  'port-in-use',
  'data-of-newer-release',
  'data-of-older-release',
  'killed',
] satisfies CauseId[];

/** Returns one finding for each id, with all its members, unless that would give one member the subject of another. */
function merged<Id extends string>(findings: readonly Finding<Id>[]): readonly Finding<Id>[] {
  const identify = ({ id, subject, problem }: Finding<Id>) =>
    problem || causesWithOwnSubject.includes(id) ? `${id} ${subject}` : id;
  // The subject is a part of a line. Commands need it exactly, also if it is a path that looks random.
  const clean = (subject: string | undefined) => subject && hideCredentials(subject, { keepsOpaque: true });
  return [...groupBy(findings, identify).values()].map(same => {
    // Each member gets its first line before any gets a second one.
    const lines = [0, 1, 2, 3].flatMap(index => same.flatMap(({ evidence }) => evidence[index] ?? []));
    const distinct = new Map(lines.map(line => [`${line.file}:${line.line || line.text}`, line]));
    const first = same[0] as Finding<Id>;
    return {
      ...first,
      ...(first.subject && { subject: clean(first.subject) }),
      ...(first.problem && {
        problem: {
          ...first.problem,
          name: clean(first.problem.name) ?? '',
          detail: clean(first.problem.detail),
          lines: [],
        },
      }),
      ...(same.some(({ subject }) => subject !== first.subject) && {
        subjects: new Map(same.flatMap(({ members, subject }) => members.map(member => [member, clean(subject)]))),
      }),
      members: [...new Set(same.flatMap(({ members }) => members))],
      periods: same.flatMap(({ periods = [] }) => periods),
      certainty: same.every(({ certainty }) => certainty === 'certain') ? 'certain' : 'likely',
      evidence: [...distinct.values()].slice(0, maxEvidence).map(quoteLine),
    };
  });
}

function quoteLine(line: Evidence): Evidence {
  const text = hideCredentials(line.text);
  // The reason is at the end of a long error.
  return {
    ...line,
    text: text.length > maxText ? `${text.slice(0, maxText / 2)} … ${text.slice(-maxText / 2)}` : text,
  };
}

/** Returns the machines that were probed, in the order of the user, also those without a member. */
export function listProfiles({ cluster }: Pick<Diagnosis, 'cluster'>): readonly NodeProfile[] {
  return cluster.files.flatMap(({ node, emptyNode }) => node ?? emptyNode ?? []);
}
