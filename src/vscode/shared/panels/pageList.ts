/** The pages about a connection, and the kinds of tab that they share. */
import * as l10n from '@vscode/l10n';
import type { CapabilityName } from '../../../capabilities';
import type { CommandName } from '../../../manifest/commands';
import type { Navigation } from '../../../protocol/navigation';
import { isCluster, sourceKind } from '../../../report/connectionConfiguration';
import { shortened } from '../../../report/messageText';
import { type Connection, isKine } from '../connections/connection';

export interface PageEntry {
  /** The pages of one kind share a tab for each connection. */
  readonly kind: 'overview' | 'members' | 'space' | 'encryption' | 'upgrades' | 'recover' | 'watch';
  /** The text of its link. */
  readonly label: () => string;
  /** The command that opens the page. A page without one has a link only while it is open. */
  readonly command?: CommandName;
  /** Returns true for the connections that can have the page; all by default. */
  readonly applies?: (connection: Connection) => boolean;
}

const isEtcd = (connection: Connection) => isCluster(connection) && !isKine(connection);
const isSnapshot = (connection: Connection) => sourceKind(connection) === 'snapshot';

/** The pages, in the order of their links. The breadcrumb leads to the first one that applies. */
const pages = {
  health: { kind: 'overview', label: () => l10n.t('Overview'), command: 'showOverview', applies: isCluster },
  healthCheck: { kind: 'overview', label: () => l10n.t('Health'), command: 'runHealthCheck', applies: isCluster },
  snapshotStatus: {
    kind: 'overview',
    label: () => l10n.t('Overview'),
    command: 'showSnapshotStatus',
    applies: isSnapshot,
  },
  dashboard: { kind: 'members', label: () => l10n.t('Members'), command: 'showDashboard', applies: isEtcd },
  load: { kind: 'members', label: () => l10n.t('Load'), command: 'measureLoad', applies: isEtcd },
  memberChange: { kind: 'members', label: () => l10n.t('Change Members') },
  access: { kind: 'members', label: () => l10n.t('Access'), command: 'showAccess', applies: isEtcd },
  space: { kind: 'space', label: () => l10n.t('Space'), command: 'analyzeSpace' },
  freeSpace: { kind: 'space', label: () => l10n.t('Free Space'), command: 'freeSpace', applies: isEtcd },
  encryptionAudit: { kind: 'encryption', label: () => l10n.t('Encryption'), command: 'auditEncryption' },
  keyRollout: {
    kind: 'encryption',
    label: () => l10n.t('Key Rollout'),
    command: 'rotateEncryptionKey',
    applies: isEtcd,
  },
  kubernetesUpgrade: { kind: 'upgrades', label: () => l10n.t('Kubernetes Upgrade'), command: 'checkKubernetesUpgrade' },
  etcdUpgrade: { kind: 'upgrades', label: () => l10n.t('etcd Upgrade'), command: 'checkEtcdUpgrade', applies: isEtcd },
  leftovers: { kind: 'upgrades', label: () => l10n.t('Leftovers'), command: 'findLeftovers' },
  deleted: { kind: 'recover', label: () => l10n.t('Deleted'), command: 'showDeletedKeys' },
  backups: { kind: 'recover', label: () => l10n.t('Backups'), command: 'checkBackups', applies: isCluster },
  restorePlan: { kind: 'recover', label: () => l10n.t('Restore Plan'), command: 'planRestore', applies: isSnapshot },
  timeline: { kind: 'watch', label: () => l10n.t('What Changed'), command: 'whatChanged' },
  comparison: { kind: 'watch', label: () => l10n.t('Between Two States'), command: 'compareWith' },
  why: { kind: 'watch', label: () => l10n.t('Why Unhealthy') },
} satisfies Record<string, PageEntry>;

export type PageName = keyof typeof pages;

export const pageList: Readonly<Record<PageName, PageEntry>> = pages;

export function isPageName(name: string): name is PageName {
  return Object.hasOwn(pages, name);
}

/**
 * Returns the links at the top of a page.
 * @param open The pages that its tab has.
 * @param back The page that the tab showed before.
 */
export function navigationOf(
  page: PageName,
  connection: Connection,
  open: readonly string[],
  back: PageName | undefined,
): Navigation {
  const names = (Object.keys(pages) as PageName[]).filter(name => {
    const { command, applies = () => true } = pageList[name];
    return open.includes(name) || (command !== undefined && applies(connection));
  });
  const link = (name: PageName) => ({ page: name, label: pageList[name].label() });
  return {
    subject: shortened(connection.configuration.name),
    home: names.find(name => pageList[name].kind === 'overview'),
    links: names.filter(name => pageList[name].kind === pageList[page].kind).map(link),
    back: back && link(back),
  };
}

/**
 * Also the names of the panels' bundles in dist/media, except for reports, which share one. The report of a capability that is not
 * listed as a page gets a separate tab.
 */
export type PanelName = PageName | CapabilityName | 'secretData' | 'table' | 'watch';
