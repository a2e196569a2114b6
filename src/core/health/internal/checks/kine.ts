/** Checks of kine that replace those of the members. */

import type { Evaluation } from '../../checkResult';
import { grade } from '../../gradeStatus';
import type { WorstMeasure } from './checkTools';
import { defineCheck } from './defineCheck';

export const kineReads = defineCheck({
  id: 'kineReads',
  theme: 'availability',
  area: 'operation',
  appliesTo: ['kine'],
  provesHealth: false,
  threatensService: false,
  isLasting: false,
  evaluate: ({ kine }, { readLatency: threshold }): Evaluation<WorstMeasure> =>
    kine && { status: grade(kine.readMilliseconds, threshold), measured: { worst: kine.readMilliseconds }, threshold },
});

export const kineSize = defineCheck({
  id: 'kineSize',
  theme: 'space',
  judgesDatabaseSize: true,
  area: 'operation',
  appliesTo: ['kine'],
  provesHealth: false,
  threatensService: false,
  isLasting: true,
  evaluate: ({ kine }, { databaseSize: threshold }): Evaluation<WorstMeasure> =>
    kine?.databaseSize
      ? { status: grade(kine.databaseSize, threshold), measured: { worst: kine.databaseSize }, threshold }
      : undefined,
});
