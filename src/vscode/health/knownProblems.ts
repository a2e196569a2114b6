import type { HealthOutcome } from '#capabilities/health/index';
import type { CheckStatus } from '#core/health/checkResult';
import { alwaysThreatensService, isCheckAboutExposure } from '#core/health/checkTraits';
import type { CheckId } from '#core/health/healthReport';

type Statuses = ReadonlyMap<CheckId, CheckStatus>;

interface Known {
  readonly statuses: Statuses;
  /** False until a check has returned a report. During an outage, there is no report to compare with. */
  readonly hasReport: boolean;
}

/** The statuses that a report would contain for a cluster without a reachable member. */
const outage: Statuses = new Map([
  ['quorum', 'critical'],
  ['endpointHealth', 'critical'],
]);

const ranks: Readonly<Record<CheckStatus, number>> = { ok: 0, unknown: 0, warning: 1, critical: 2 };

/**
 * Detects problems that earlier checks did not find. The verdict alone does not show them: a cluster that is critical
 * because of plaintext Secrets is still critical when it loses quorum.
 */
export class KnownProblems {
  private readonly known = new Map<string, Known>();
  private readonly unannounced = new Map<string, ReadonlySet<CheckId>>();

  /** Updates the known problems. Must be called with the outcome of every check. */
  learn(connectionId: string, outcome: HealthOutcome): void {
    const before = this.known.get(connectionId);
    const found = statusesOf(outcome);
    const worst = Math.max(0, ...[...(before?.statuses.values() ?? [])].map(status => ranks[status]));
    const isNew = ([id, status]: readonly [CheckId, CheckStatus]) => {
      const former = before?.statuses.get(id) ?? 'ok';
      if (!before?.hasReport) {
        // Findings about exposure have usually been there for long, and wait for whoever opens the report.
        return status === 'critical' && former !== 'critical' && !isCheckAboutExposure(id);
      }
      // A warning does not matter if the verdict was already as bad, unless the cluster may be about to fail.
      const matters = ranks[status] > worst || status === 'critical' || alwaysThreatensService(id);
      return ranks[status] > ranks[former] && matters;
    };
    this.unannounced.set(connectionId, new Set([...found].filter(isNew).map(([id]) => id)));
    this.known.set(connectionId, {
      statuses: withUnknown(found, before?.statuses),
      hasReport: before?.hasReport === true || outcome.kind === 'examined',
    });
  }

  /**
   * Returns the checks whose problem is new or worse since the previous check, if it makes the verdict worse, is
   * critical or threatens the availability. Of the first report, only critical problems that concern availability or
   * data. Each problem is returned only once.
   */
  take(connectionId: string): ReadonlySet<CheckId> {
    const problems = this.unannounced.get(connectionId) ?? new Set();
    this.unannounced.delete(connectionId);
    return problems;
  }

  forget(connectionId: string): void {
    this.known.delete(connectionId);
    this.unannounced.delete(connectionId);
  }
}

function statusesOf(outcome: HealthOutcome): Statuses {
  if (outcome.kind === 'unreached') {
    return outage;
  }
  const found = new Map(outcome.report.checks.map(({ id, status }) => [id, status]));
  // Without any reachable member, the number of members is unknown. It is the same outage as with a known number.
  return found.get('endpointHealth') === 'critical' && found.get('quorum') === 'unknown'
    ? new Map([...found, ...outage])
    : found;
}

/**
 * Keeps the last known status of checks without a result. Otherwise, all problems that cannot be read during an outage
 * would be reported as new afterwards.
 */
function withUnknown(found: Statuses, before: Statuses = new Map()): Statuses {
  const quorum = found.get('quorum');
  const hasQuorum = quorum === 'ok' || quorum === 'warning';
  const known = [...found].map(([id, status]) => [id, status === 'unknown' ? before.get(id) : status] as const);
  return new Map([
    // If the cluster has a quorum, a missing check no longer applies.
    ...(hasQuorum ? [] : before),
    ...known.flatMap(([id, status]) => (status === undefined ? [] : [[id, status] as const])),
  ]);
}
