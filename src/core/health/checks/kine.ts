/** Checks of kine that replace those of the members. */

import { type Check, grade } from './checkTools';

export const kineReads: Check<'kineReads'> = ({ kine }, { readLatency: threshold }) =>
  kine && {
    id: 'kineReads',
    theme: 'availability',
    status: grade(kine.readMilliseconds, threshold),
    measured: { worst: kine.readMilliseconds },
    threshold,
  };

export const kineSize: Check<'kineSize'> = ({ kine }, { databaseSize: threshold }) =>
  kine?.databaseSize
    ? {
        id: 'kineSize',
        theme: 'space',
        status: grade(kine.databaseSize, threshold),
        measured: { worst: kine.databaseSize },
        threshold,
      }
    : undefined;
