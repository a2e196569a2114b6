/** The published documentation. A test checks that each of these pages exists in `docs/`. */

export const guidePages = {
  tutorial: 'tutorial.md',
  concepts: 'concepts.md',
  emergency: 'emergency.md',
  backUp: 'how-to/back-up.md',
  changeKeys: 'how-to/change-keys.md',
  checkHealth: 'how-to/check-health.md',
  connect: 'how-to/connect.md',
  encryptSecrets: 'how-to/encrypt-secrets.md',
  exportAndImport: 'how-to/export-and-import.md',
  findWhatChanged: 'how-to/find-what-changed.md',
  freeSpace: 'how-to/free-space.md',
  keepInGit: 'how-to/keep-in-git.md',
  manageUsers: 'how-to/manage-users.md',
  prepareUpgrade: 'how-to/prepare-upgrade.md',
  replaceMember: 'how-to/replace-member.md',
  restoreBackup: 'how-to/restore-backup.md',
  restoreDeleted: 'how-to/restore-deleted.md',
  rotateKey: 'how-to/rotate-encryption-key.md',
  stuckNamespace: 'how-to/stuck-namespace.md',
  withoutKubernetes: 'how-to/without-kubernetes.md',
  agents: 'reference/agents.md',
  commandLine: 'reference/command-line.md',
  leases: 'reference/leases.md',
  plans: 'reference/plans.md',
  rebuild: 'reference/rebuild.md',
  search: 'reference/search.md',
  index: 'README.md',
} as const;

export type Guide = keyof typeof guidePages;

export function guideUrl(guide: Guide): string {
  return `https://github.com/etcdscope/etcdscope/blob/main/docs/${guidePages[guide]}`;
}
