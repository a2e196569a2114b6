/** The pages about a connection, which share one tab. */

import * as l10n from '@vscode/l10n';
import type { CapabilityName } from '#capabilities/index';
import { isPartlyReadable } from '#capabilities/sourceGaps';
import { isCluster, sourceKind } from '#core/connections/connectionConfiguration';
import type { CommandName } from '#manifest/commands';
import type { Navigation } from '#protocol/navigation';
import { shortened } from '#report/messageText';
import { type Connection, isKine } from '../connections/connection';

export interface PageEntry {
  /** Where its link is. */
  readonly place: 'strip' | 'menu';
  /** The text of its link, and the title of the tab while it is shown. */
  readonly label: () => string;
  /** The command that opens the page. A page without one has a link only while it is open. */
  readonly command?: CommandName;
  /** True if its command asks a question first, which its link shows with an ellipsis. */
  readonly asks?: true;
  /** Returns true for the connections that can have the page; all by default. */
  readonly applies?: (connection: Connection) => boolean;
}

const isEtcd = (connection: Connection) => isCluster(connection) && !isKine(connection);
const isSnapshot = (connection: Connection) => sourceKind(connection) === 'snapshot';
/** A user who can read only the prefix of an application has nothing to audit. */
const mayReadSecrets = ({ source }: Connection) => !isPartlyReadable(source) || (source?.etcdPrefixes?.size ?? 0) > 0;

/** The pages, in the order of their links. */
const pages = {
  health: { place: 'strip', label: () => l10n.t('Overview'), command: 'showOverview', applies: isCluster },
  snapshotStatus: {
    place: 'strip',
    label: () => l10n.t('Overview'),
    command: 'showSnapshotStatus',
    applies: isSnapshot,
  },
  dashboard: { place: 'strip', label: () => l10n.t('Members'), command: 'showDashboard', applies: isEtcd },
  healthCheck: { place: 'strip', label: () => l10n.t('Health'), command: 'runHealthCheck', applies: isCluster },
  encryptionAudit: {
    place: 'strip',
    label: () => l10n.t('Encryption'),
    command: 'auditEncryption',
    applies: mayReadSecrets,
  },
  history: { place: 'strip', label: () => l10n.t('History'), command: 'showHistory' },
  space: { place: 'strip', label: () => l10n.t('Space'), command: 'analyzeSpace' },
  backups: { place: 'strip', label: () => l10n.t('Backups'), command: 'checkBackups', applies: isCluster },
  restorePlan: { place: 'strip', label: () => l10n.t('Restore Plan'), command: 'planRestore', applies: isSnapshot },
  diagnose: { place: 'menu', label: () => l10n.t('Diagnosis'), command: 'diagnose', applies: isCluster },
  why: { place: 'menu', label: () => l10n.t('Why'), command: 'whatChanged' },
  load: { place: 'menu', label: () => l10n.t('Load'), command: 'measureLoad', applies: isEtcd },
  memberChange: { place: 'menu', label: () => l10n.t('Change Members') },
  access: { place: 'menu', label: () => l10n.t('Access'), command: 'showAccess', applies: isEtcd },
  freeSpace: { place: 'menu', label: () => l10n.t('Free Space'), command: 'freeSpace', applies: isEtcd },
  leftovers: { place: 'menu', label: () => l10n.t('Leftovers'), command: 'findLeftovers' },
  keyRollout: {
    place: 'menu',
    label: () => l10n.t('Key Rollout'),
    command: 'rotateEncryptionKey',
    asks: true,
    applies: isEtcd,
  },
  kubernetesUpgrade: {
    place: 'menu',
    label: () => l10n.t('Kubernetes Upgrade'),
    command: 'checkKubernetesUpgrade',
    asks: true,
  },
  etcdUpgrade: {
    place: 'menu',
    label: () => l10n.t('etcd Upgrade'),
    command: 'checkEtcdUpgrade',
    asks: true,
    applies: isEtcd,
  },
  comparison: { place: 'menu', label: () => l10n.t('Comparison'), command: 'compareWith', asks: true },
  'snapshot rebuild': { place: 'menu', label: () => l10n.t('Rebuild') },
} satisfies Record<string, PageEntry>;

export type PageName = keyof typeof pages;

export const pageList: Readonly<Record<PageName, PageEntry>> = pages;

export function isPageName(name: string): name is PageName {
  return Object.hasOwn(pages, name);
}

/** Returns the title of a tab that shows a page. @param subject The name of its connection. */
export function pageTitle(page: PageName, subject: string): string {
  return `${pageList[page].label()}: ${shortened(subject)}`;
}

/** Returns the pages in a place that a connection can open, or has open. */
export function listPages(place: PageEntry['place'], connection: Connection, open: readonly string[] = []): PageName[] {
  return (Object.keys(pages) as PageName[]).filter(name => {
    const { command, applies = () => true } = pageList[name];
    const isOffered = open.includes(name) || (command !== undefined && applies(connection));
    return pageList[name].place === place && isOffered;
  });
}

/**
 * Returns the links at the top of a page.
 * @param open The pages of the connection that are open.
 * @param back The page that the tab showed before.
 */
export function navigationOf(
  page: PageName,
  connection: Connection,
  open: readonly string[],
  back: PageName | undefined,
): Navigation {
  const link = (name: PageName) => {
    const { label, asks } = pageList[name];
    return { page: name, label: asks && name !== page && !open.includes(name) ? `${label()}…` : label() };
  };
  return {
    strip: listPages('strip', connection).map(link),
    menu: listPages('menu', connection, open).map(link),
    marked: page,
    back: back && link(back),
  };
}

/**
 * Also the names of the panels' bundles in dist/media, except for reports, which share one. The report of a capability
 * that is not listed as a page gets a separate tab.
 */
export type PanelName = PageName | CapabilityName | 'review' | 'secretData' | 'table' | 'watch';
