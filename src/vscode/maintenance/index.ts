/** What `register.ts` loads on first use. */

export { etcdUpgradePage } from './etcdUpgradePage';
export { kubernetesUpgradePage } from './kubernetesUpgradePage';
export { leftoversPage } from './leftoversPage';
export { createFreeSpaceTabs, showFreeSpace } from './operations/freeSpace';
export { changeMembers, createMemberTabs } from './operations/memberChange';
export { singleSteps } from './operations/singleSteps';
export { spacePage } from './spacePage';
