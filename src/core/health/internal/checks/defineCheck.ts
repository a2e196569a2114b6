import type { CheckTheme, Evaluation } from '../../checkResult';
import type { HealthFacts } from '../../healthFacts';
import type { HealthThresholds } from '../../thresholds';

/** Judges the facts. The same facts always produce the same result. */
export type CheckRule<Measures> = (facts: HealthFacts, thresholds: HealthThresholds) => Evaluation<Measures>;

type Theme =
  | { readonly theme: Exclude<CheckTheme, 'space'> }
  | {
      readonly theme: 'space';
      /** True if no other report may call the space fine while this check has a finding. */
      readonly judgesDatabaseSize: boolean;
    };

/** The headline under which a finding appears. */
type Area =
  | { readonly area: 'operation' }
  | {
      readonly area: 'security';
      /**
       * True if a finding only means that others can get at the data. Unlike a bug in a version, it does not affect
       * whether etcd works or keeps its data, so it is not announced as an emergency.
       */
      readonly isAboutExposure: boolean;
    };

/** What was read of the keys, which can be a sample. Only the rules of `defineKeyCheck` can judge it. */
type FactsOfKeys = 'kubernetes' | 'otherPrefixes' | 'valueSizes' | 'objectProblems' | 'webhooks' | 'unavailableApis';

interface Definition<Id extends string, Measures> {
  /** The name of the check in the JSON of a report. */
  readonly id: Id;
  readonly appliesTo: readonly ('etcd' | 'kine')[];
  /**
   * True if a cluster is not called healthy while the result is unknown. "Healthy" means that the cluster works, keeps
   * its data, and will not stop soon. Many other checks are unknown in a healthy cluster, such as latencies that etcd
   * measures only on request.
   */
  readonly provesHealth: boolean;
  /**
   * True if every finding can block writes or return wrong data now. If the findings usually can wait, a function
   * returns true for those that affect all clients now.
   */
  readonly threatensService: boolean | ((measured: Measures) => boolean);
  /**
   * True if a finding stays in later reports until the facts disprove it. False for who answers and who leads: each
   * health check finds that out anew, and an earlier answer would contradict it.
   */
  readonly isLasting: boolean;
}

/** No member is optional, so that none can be forgotten. */
export type CheckTraits<Id extends string, Measures> = Definition<Id, Measures> & Theme & Area;

/** A check without its words, which are in `capabilities/health/checks/texts`. */
export type Check<Id extends string, Measures> = CheckTraits<Id, Measures> & {
  readonly evaluate: CheckRule<Measures>;
  /**
   * Returns true if a result ends an earlier finding although it is unknown, because it has looked where that finding
   * came from. Otherwise, a finding in a large cluster would never end.
   */
  readonly endsFinding?: (measured: Measures) => boolean;
};

/** Returns the check, with the types of its id and its measures inferred. It runs once it is in `checkList`. */
export function defineCheck<const Id extends string, Measures>(
  check: CheckTraits<Id, Measures> &
    Pick<Check<Id, Measures>, 'endsFinding'> & {
      readonly evaluate: (facts: Omit<HealthFacts, FactsOfKeys>, thresholds: HealthThresholds) => Evaluation<Measures>;
    },
): Check<Id, Measures> {
  return check;
}
