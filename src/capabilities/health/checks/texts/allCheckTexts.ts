import { availabilityTexts } from './availabilityTexts';
import { backupTexts } from './backupTexts';
import type { CheckTexts } from './checkText';
import { consensusTexts } from './consensusTexts';
import { consistencyTexts } from './consistencyTexts';
import { kineTexts } from './kineTexts';
import { kubernetesTexts } from './kubernetesTexts';
import { latencyTexts } from './latencyTexts';
import { leakTexts } from './leakTexts';
import { portTexts } from './portTexts';
import { securityTexts } from './securityTexts';
import { spaceTexts } from './spaceTexts';

/** Returns the texts of all checks. A check without texts does not compile. */
export function checkTexts(): CheckTexts {
  return {
    ...availabilityTexts(),
    ...consensusTexts(),
    ...latencyTexts(),
    ...spaceTexts(),
    ...consistencyTexts(),
    ...securityTexts(),
    ...kubernetesTexts(),
    ...portTexts(),
    ...leakTexts(),
    ...kineTexts(),
    ...backupTexts(),
  };
}
