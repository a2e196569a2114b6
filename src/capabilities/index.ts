/**
 * The list of all capabilities, by their commands. The command line and the tools for agents loop over it. Each subject
 * is loaded with its first use, so that a command starts quickly.
 */
import type { AnyCapability } from './capability';

const access = () => import('./access');
const backups = () => import('./backups');
const browse = () => import('./browse');
const diagnosis = () => import('./diagnosis');
const encryption = () => import('./encryption');
const exporting = () => import('./export');
const health = () => import('./health');
const history = () => import('./history');
const keys = () => import('./keys');
const maintenance = () => import('./maintenance');
const recovery = () => import('./recovery');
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
  locks: entry(keys, 'locksCapability'),
  search: entry(search, 'searchCapability', 'etcd_find'),
  changes: entry(history, 'whatChangedCapability', 'etcd_changes'),
  why: entry(history, 'whyCapability', 'etcd_changes'),
  history: entry(history, 'historyCapability', 'etcd_changes'),
  blame: entry(history, 'blameCapability', 'etcd_changes'),
  deleted: entry(recovery, 'deletedCapability', 'etcd_find'),
  wal: entry(recovery, 'logActivityCapability', 'etcd_changes'),
  diff: entry(recovery, 'diffCapability', 'etcd_changes'),
  watch: entry(watch, 'watchCapability', 'etcd_changes'),
  space: entry(maintenance, 'spaceCapability', 'etcd_check'),
  leftovers: entry(maintenance, 'leftoversCapability', 'etcd_check'),
  audit: entry(encryption, 'auditCapability', 'etcd_check'),
  'upgrade-check kubernetes': entry(maintenance, 'kubernetesUpgradeCapability', 'etcd_check'),
  'upgrade-check etcd': entry(maintenance, 'etcdUpgradeCapability', 'etcd_check'),
  export: entry(exporting, 'exportCapability'),
  manifests: entry(exporting, 'manifestsCapability'),
  'snapshot save': entry(backups, 'saveSnapshotCapability'),
  'snapshot status': entry(backups, 'snapshotStatusCapability', 'etcd_check'),
  // Not for agents: it reads the keys of the CA, and starts programs.
  'snapshot check': entry(backups, 'checkBackupsCapability'),
  'snapshot rebuild': entry(backups, 'rebuildCapability'),
  'snapshot restore-plan': entry(backups, 'restoreGuideCapability', 'etcd_check'),
  'snapshot schedule': entry(backups, 'backupScheduleCapability'),
  // Not for agents: the answer "already has this value" would confirm a guessed secret.
  put: entry(keys, 'putCapability'),
  // Not for agents: it opens an editor.
  edit: entry(keys, 'editCapability'),
  delete: entry(keys, 'deleteCapability', 'etcd_prepare_change'),
  copy: entry(keys, 'copyCapability', 'etcd_prepare_change'),
  move: entry(keys, 'moveCapability', 'etcd_prepare_change'),
  // Not for agents: the number of keys that have a text would confirm a guessed secret.
  replace: entry(search, 'replaceCapability'),
  import: entry(keys, 'importCapability'),
  apply: entry(keys, 'applyCapability'),
  revert: entry(keys, 'revertCapability', 'etcd_prepare_change'),
  restore: entry(recovery, 'restoreCapability', 'etcd_prepare_change'),
  'free-space': entry(maintenance, 'freeSpaceCapability', 'etcd_prepare_change'),
  compact: entry(maintenance, 'compactCapability', 'etcd_prepare_change'),
  defragment: entry(maintenance, 'defragmentCapability', 'etcd_prepare_change'),
  disarm: entry(maintenance, 'disarmCapability', 'etcd_prepare_change'),
  'move-leader': entry(maintenance, 'moveLeaderCapability', 'etcd_prepare_change'),
  'member add': entry(maintenance, 'addMemberCapability', 'etcd_prepare_change'),
  'member update': entry(maintenance, 'updateMemberCapability', 'etcd_prepare_change'),
  'member remove': entry(maintenance, 'removeMemberCapability', 'etcd_prepare_change'),
  'member promote': entry(maintenance, 'promoteMemberCapability', 'etcd_prepare_change'),
  'lease list': entry(keys, 'leasesCapability'),
  'lease grant': entry(keys, 'grantLeaseCapability'),
  'lease renew': entry(keys, 'renewLeaseCapability'),
  'lease revoke': entry(keys, 'revokeLeaseCapability'),
  'access show': entry(access, 'accessCapability'),
  'access grant': entry(access, 'grantCapability'),
  'access revoke': entry(access, 'revokeCapability'),
  'access grant-role': entry(access, 'grantRoleCapability'),
  'access revoke-role': entry(access, 'revokeRoleCapability'),
  'access add-user': entry(access, 'addUserCapability'),
  'access password': entry(access, 'passwordCapability'),
  'access delete-user': entry(access, 'deleteUserCapability'),
  'access delete-role': entry(access, 'deleteRoleCapability'),
  'access enable': entry(access, 'enableCapability'),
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
