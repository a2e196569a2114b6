/**
 * The list of all capabilities, by their commands. The command line and the tools for agents loop over it. Each subject
 * is loaded with its first use, so that a command starts quickly.
 */
import type { AnyCapability } from './capability';

const browse = () => import('./browse');
const diagnosis = () => import('./diagnosis');
const health = () => import('./health');
const history = () => import('./history');
const later = () => import('./laterSubjects');
const search = () => import('./search');
const watch = () => import('./watch');

/** @param tool The tool of `src/agents/toolList.ts` that offers the capability. Without one, agents cannot run it. */
function entry<Name extends string>(
  subject: () => Promise<NoInfer<Record<Name, AnyCapability>>>,
  name: Name,
  tool?: `etcd_${'read' | 'find' | 'changes' | 'check' | 'prepare_change'}`,
) {
  return { load: async (): Promise<AnyCapability> => (await subject())[name], tool };
}

const list = {
  diagnose: entry(diagnosis, 'diagnoseCapability', 'etcd_check'),
  // Not for agents, not even its plan: a person decides, and planning copies the data.
  repair: entry(diagnosis, 'repairCapability'),
  health: entry(health, 'healthCapability', 'etcd_check'),
  members: entry(health, 'membersCapability', 'etcd_check'),
  load: entry(health, 'loadCapability', 'etcd_check'),
  get: entry(browse, 'getCapability', 'etcd_read'),
  list: entry(browse, 'listCapability', 'etcd_read'),
  // Not for agents: the value of a lock can be the token that releases it.
  locks: entry(later, 'locksCapability'),
  search: entry(search, 'searchCapability', 'etcd_find'),
  changes: entry(history, 'whatChangedCapability', 'etcd_changes'),
  why: entry(history, 'whyCapability', 'etcd_changes'),
  history: entry(history, 'historyCapability', 'etcd_changes'),
  blame: entry(history, 'blameCapability', 'etcd_changes'),
  deleted: entry(later, 'deletedCapability', 'etcd_find'),
  wal: entry(later, 'logActivityCapability', 'etcd_changes'),
  diff: entry(later, 'diffCapability', 'etcd_changes'),
  watch: entry(watch, 'watchCapability', 'etcd_changes'),
  space: entry(later, 'spaceCapability', 'etcd_check'),
  leftovers: entry(later, 'leftoversCapability', 'etcd_check'),
  audit: entry(later, 'auditCapability', 'etcd_check'),
  'upgrade-check kubernetes': entry(later, 'kubernetesUpgradeCapability', 'etcd_check'),
  'upgrade-check etcd': entry(later, 'etcdUpgradeCapability', 'etcd_check'),
  export: entry(later, 'exportCapability'),
  manifests: entry(later, 'manifestsCapability'),
  'snapshot save': entry(later, 'saveSnapshotCapability'),
  'snapshot status': entry(later, 'snapshotStatusCapability', 'etcd_check'),
  // Not for agents: it reads the keys of the CA, and starts programs.
  'snapshot check': entry(later, 'checkBackupsCapability'),
  'snapshot rebuild': entry(later, 'rebuildCapability'),
  'snapshot restore-plan': entry(later, 'restoreGuideCapability', 'etcd_check'),
  'snapshot schedule': entry(later, 'backupScheduleCapability'),
  // Not for agents: the answer "already has this value" would confirm a guessed secret.
  put: entry(later, 'putCapability'),
  delete: entry(later, 'deleteCapability', 'etcd_prepare_change'),
  import: entry(later, 'importCapability'),
  restore: entry(later, 'restoreCapability', 'etcd_prepare_change'),
  'free-space': entry(later, 'freeSpaceCapability', 'etcd_prepare_change'),
  compact: entry(later, 'compactCapability', 'etcd_prepare_change'),
  defragment: entry(later, 'defragmentCapability', 'etcd_prepare_change'),
  disarm: entry(later, 'disarmCapability', 'etcd_prepare_change'),
  'move-leader': entry(later, 'moveLeaderCapability', 'etcd_prepare_change'),
  'member add': entry(later, 'addMemberCapability', 'etcd_prepare_change'),
  'member update': entry(later, 'updateMemberCapability', 'etcd_prepare_change'),
  'member remove': entry(later, 'removeMemberCapability', 'etcd_prepare_change'),
  'member promote': entry(later, 'promoteMemberCapability', 'etcd_prepare_change'),
  'lease list': entry(later, 'leasesCapability'),
  'lease revoke': entry(later, 'revokeLeaseCapability'),
  'access show': entry(later, 'accessCapability'),
  'access grant': entry(later, 'grantCapability'),
  'access revoke': entry(later, 'revokeCapability'),
  'access grant-role': entry(later, 'grantRoleCapability'),
  'access revoke-role': entry(later, 'revokeRoleCapability'),
  'access add-user': entry(later, 'addUserCapability'),
  'access password': entry(later, 'passwordCapability'),
  'access delete-user': entry(later, 'deleteUserCapability'),
  'access delete-role': entry(later, 'deleteRoleCapability'),
  'access enable': entry(later, 'enableCapability'),
};

export type CapabilityName = keyof typeof list;

export const capabilityNames = Object.keys(list) as readonly CapabilityName[];

export const capabilities = Object.fromEntries(capabilityNames.map(name => [name, list[name].load])) as Readonly<
  Record<CapabilityName, () => Promise<AnyCapability>>
>;

/** Returns the capabilities that a tool for agents offers. */
export function capabilitiesOfTool(tool: string): readonly CapabilityName[] {
  return capabilityNames.filter(name => list[name].tool === tool);
}
