/** Checks for what clients create and do not release. They are omitted unless they find something. */

import { known } from '../healthFacts';
import { type Check, isProblem, worstOfMembers } from './checkTools';

/** Fewer leases cost nothing, whatever they are for. */
const minLeases = 5000;
/** etcd logs a warning from this share (server/etcdserver/metrics.go, monitorFileDescriptor). */
const openFilesLimit = { unit: 'share', bad: 'above', warning: 0.8 } as const;

export const unusedLeases: Check<'unusedLeases'> = ({ leaseCount: leases = 0, members }) => {
  // Unlike a count of ours, this includes the keys that the user cannot read.
  const [keys] = members.flatMap(({ metrics }) => metrics.value?.keys ?? []);
  return keys !== undefined && leases >= minLeases && leases > 2 * keys
    ? { id: 'unusedLeases', theme: 'space', status: 'warning', measured: { leases, keys } }
    : undefined;
};

export const openFiles: Check<'openFiles'> = ({ members }) => {
  const check = worstOfMembers('openFiles', 'availability', openFilesLimit, members, ({ metrics: { value } }) =>
    value?.openFiles && value.maxOpenFiles ? known({ value: value.openFiles / value.maxOpenFiles }) : undefined,
  );
  return isProblem(check?.status) ? check : undefined;
};
