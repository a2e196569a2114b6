/** Checks for what clients create and do not release. They are omitted unless they find something. */

import type { Evaluation } from '../../checkResult';
import { knownFact } from '../../fact';
import { isProblemStatus } from '../../gradeStatus';
import { type WorstMeasure, worstOfMembers } from './checkTools';
import { defineCheck } from './defineCheck';

/** Fewer leases cost nothing, whatever they are for. */
const minLeases = 5000;
/** etcd logs a warning from this share (server/etcdserver/metrics.go, monitorFileDescriptor). */
const openFilesLimit = { unit: 'share', bad: 'above', warning: 0.8 } as const;

interface UnusedLeasesMeasures {
  readonly leases: number;
  readonly keys: number;
}

export const unusedLeases = defineCheck({
  id: 'unusedLeases',
  theme: 'space',
  judgesDatabaseSize: false,
  area: 'operation',
  appliesTo: ['etcd'],
  provesHealth: false,
  threatensService: false,
  isLasting: true,
  evaluate: ({ leaseCount: leases = 0, members }): Evaluation<UnusedLeasesMeasures> => {
    // Unlike a count of ours, this includes the keys that the user cannot read.
    const [keys] = members.flatMap(({ metrics }) => metrics.value?.keys ?? []);
    return keys !== undefined && leases >= minLeases && leases > 2 * keys
      ? { status: 'warning', measured: { leases, keys } }
      : undefined;
  },
});

/** The share of the limit of file descriptors. */
export const openFiles = defineCheck({
  id: 'openFiles',
  theme: 'availability',
  area: 'operation',
  appliesTo: ['etcd'],
  provesHealth: false,
  threatensService: false,
  isLasting: false,
  evaluate: ({ members }): Evaluation<WorstMeasure> => {
    const check = worstOfMembers(openFilesLimit, members, ({ metrics: { value } }) =>
      value?.openFiles && value.maxOpenFiles ? knownFact({ value: value.openFiles / value.maxOpenFiles }) : undefined,
    );
    return isProblemStatus(check?.status) ? check : undefined;
  },
});
