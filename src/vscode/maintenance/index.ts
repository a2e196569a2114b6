/** What `register.ts` loads on first use. */

export { etcdUpgradePage } from './etcdUpgradePage';
export { kubernetesUpgradePage } from './kubernetesUpgradePage';
export { leftoversPage } from './leftoversPage';
export { FreeSpace } from './operations/freeSpace';
export { MemberChanges } from './operations/memberChange';
export { singleSteps } from './operations/singleSteps';
export { spacePage } from './spacePage';
