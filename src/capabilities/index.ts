/**
 * The list of all capabilities, by their commands. The command line and the tools for agents loop over it. Each is loaded with its first use,
 * so that a command starts quickly.
 */
import type { Capability } from './capability';

const list = {
  health: async () => (await import('./health/checks/healthCapability')).healthCapability,
  members: async () => (await import('./health/members/membersCapability')).membersCapability,
  load: async () => (await import('./health/load/loadCapability')).loadCapability,
  get: async () => (await import('./browse/getCapability')).getCapability,
  list: async () => (await import('./browse/listCapability')).listCapability,
  search: async () => (await import('./search/searchCapability')).searchCapability,
  changes: async () => (await import('./history/whatChanged/whatChangedCapability')).whatChangedCapability,
  history: async () => (await import('./history/historyCapability')).historyCapability,
  blame: async () => (await import('./history/blame/blameCapability')).blameCapability,
  deleted: async () => (await import('./recovery/deleted/deletedCapability')).deletedCapability,
  wal: async () => (await import('./recovery/logActivity/logActivityCapability')).logActivityCapability,
  diff: async () => (await import('./recovery/compare/diffCapability')).diffCapability,
  watch: async () => (await import('./watch/watchCapability')).watchCapability,
  space: async () => (await import('./maintenance/space/spaceCapability')).spaceCapability,
  leftovers: async () => (await import('./maintenance/leftovers/leftoversCapability')).leftoversCapability,
  audit: async () => (await import('./encryption/audit/auditCapability')).auditCapability,
  'upgrade-check kubernetes': async () =>
    (await import('./maintenance/kubernetesUpgrade/kubernetesUpgradeCapability')).kubernetesUpgradeCapability,
  'upgrade-check etcd': async () =>
    (await import('./maintenance/etcdUpgrade/etcdUpgradeCapability')).etcdUpgradeCapability,
  export: async () => (await import('./export/exportCapabilities')).exportCapability,
  manifests: async () => (await import('./export/exportCapabilities')).manifestsCapability,
  'snapshot save': async () => (await import('./backups/save/saveSnapshotCapability')).saveSnapshotCapability,
  'snapshot status': async () => (await import('./backups/status/snapshotStatusCapability')).snapshotStatusCapability,
  'snapshot restore-plan': async () =>
    (await import('./backups/restoreGuide/restoreGuideCapability')).restoreGuideCapability,
  'snapshot schedule': async () =>
    (await import('./backups/schedule/backupScheduleCapability')).backupScheduleCapability,
  put: async () => (await import('./values/putCapability')).putCapability,
  delete: async () => (await import('./keys/deleteCapability')).deleteCapability,
  import: async () => (await import('./keys/importCapability')).importCapability,
  restore: async () => (await import('./recovery/restore/restoreCapability')).restoreCapability,
  'free-space': async () => (await import('./maintenance/operations/freeSpaceCapability')).freeSpaceCapability,
  compact: async () => (await import('./maintenance/operations/stepCapabilities')).compactCapability,
  defragment: async () => (await import('./maintenance/operations/stepCapabilities')).defragmentCapability,
  disarm: async () => (await import('./maintenance/operations/stepCapabilities')).disarmCapability,
  'move-leader': async () => (await import('./maintenance/operations/stepCapabilities')).moveLeaderCapability,
  'member remove': async () => (await import('./maintenance/operations/memberCapabilities')).removeMemberCapability,
  'member promote': async () => (await import('./maintenance/operations/memberCapabilities')).promoteMemberCapability,
  'access show': async () => (await import('./access/accessCapability')).accessCapability,
  'access grant': async () => (await import('./access/accessChanges')).grantCapability,
  'access revoke': async () => (await import('./access/accessChanges')).revokeCapability,
  'access grant-role': async () => (await import('./access/accessChanges')).grantRoleCapability,
  'access revoke-role': async () => (await import('./access/accessChanges')).revokeRoleCapability,
  'access add-user': async () => (await import('./access/accessChanges')).addUserCapability,
  'access password': async () => (await import('./access/accessChanges')).passwordCapability,
  'access enable': async () => (await import('./access/accessChanges')).enableCapability,
};

export type CapabilityName = keyof typeof list;

export const capabilities: Readonly<Record<CapabilityName, () => Promise<Capability>>> = list;

export const capabilityNames = Object.keys(list) as readonly CapabilityName[];
