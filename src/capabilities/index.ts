/**
 * The list of all capabilities, by their commands. The command line and the tools for agents loop over it. Each is loaded with its first use,
 * so that a command starts quickly.
 */
import type { Capability } from './capability';

const list = {
  health: async () => (await import('./health/healthCapability')).healthCapability,
  members: async () => (await import('./members/membersCapability')).membersCapability,
  load: async () => (await import('./load/loadCapability')).loadCapability,
  get: async () => (await import('./read/getCapability')).getCapability,
  list: async () => (await import('./read/listCapability')).listCapability,
  search: async () => (await import('./search/searchCapability')).searchCapability,
  changes: async () => (await import('./story/storyCapability')).storyCapability,
  history: async () => (await import('./history/historyCapability')).historyCapability,
  blame: async () => (await import('./blame/blameCapability')).blameCapability,
  deleted: async () => (await import('./history/deletedCapability')).deletedCapability,
  wal: async () => (await import('./timeline/timelineCapability')).timelineCapability,
  diff: async () => (await import('./diff/diffCapability')).diffCapability,
  watch: async () => (await import('./watch/watchCapability')).watchCapability,
  space: async () => (await import('./space/spaceCapability')).spaceCapability,
  leftovers: async () => (await import('./leftovers/leftoversCapability')).leftoversCapability,
  audit: async () => (await import('./encryptionAudit/auditCapability')).auditCapability,
  'upgrade-check kubernetes': async () =>
    (await import('./kubernetesUpgrade/kubernetesUpgradeCapability')).kubernetesUpgradeCapability,
  'upgrade-check etcd': async () => (await import('./etcdUpgrade/etcdUpgradeCapability')).etcdUpgradeCapability,
  export: async () => (await import('./export/exportCapabilities')).exportCapability,
  manifests: async () => (await import('./export/exportCapabilities')).manifestsCapability,
  'snapshot save': async () => (await import('./saveSnapshot/saveSnapshotCapability')).saveSnapshotCapability,
  'snapshot status': async () => (await import('./snapshotStatus/snapshotStatusCapability')).snapshotStatusCapability,
  'snapshot restore-plan': async () => (await import('./restorePlan/restorePlanCapability')).restorePlanCapability,
  'snapshot schedule': async () => (await import('./backupSchedule/backupScheduleCapability')).backupScheduleCapability,
  put: async () => (await import('./keys/putCapability')).putCapability,
  delete: async () => (await import('./keys/deleteCapability')).deleteCapability,
  import: async () => (await import('./keys/importCapability')).importCapability,
  restore: async () => (await import('./restore/restoreCapability')).restoreCapability,
  'free-space': async () => (await import('./operations/freeSpaceCapability')).freeSpaceCapability,
  compact: async () => (await import('./operations/stepCapabilities')).compactCapability,
  defragment: async () => (await import('./operations/stepCapabilities')).defragmentCapability,
  disarm: async () => (await import('./operations/stepCapabilities')).disarmCapability,
  'move-leader': async () => (await import('./operations/stepCapabilities')).moveLeaderCapability,
  'member remove': async () => (await import('./operations/memberCapabilities')).removeMemberCapability,
  'member promote': async () => (await import('./operations/memberCapabilities')).promoteMemberCapability,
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
