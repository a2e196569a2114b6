import * as l10n from '@vscode/l10n';
import type { CapabilityName } from '#capabilities/index';
import { commandList } from '#manifest/commandList';
import { commands } from '#manifest/commands';
import type { CommandEntry } from '#manifest/menuPlaces';

/** A command of package.json as VS Code returns it. A translated title comes with its original. */
export interface DeclaredCommand {
  readonly command: string;
  readonly title: string | { readonly value: string };
  readonly capability?: CapabilityName;
}

export interface TaskGroup {
  readonly label: string;
  readonly tasks: readonly { readonly command: string; readonly title: string; readonly words: string }[];
}

type Words = Readonly<Partial<Record<keyof typeof commandList, string>>>;

/** The groups, each with its commands and the other words by which people search for them. Daily tasks come first. */
const groups = (): readonly (readonly [label: string, words: Words])[] => [
  [
    l10n.t('Find'),
    {
      searchKeys: l10n.t('go to key, find an object, kubectl get, pod, secret'),
      openAsTable: l10n.t('list Pods or keys, k9s, labels'),
      searchValues: l10n.t('grep, text, content'),
      watch: l10n.t('live changes, events, follow'),
      groupByNamespace: l10n.t('tree, kinds'),
      showKeysAsStored: l10n.t('tree, registry, ungroup'),
      addFavorite: l10n.t('star, bookmark, pin'),
      removeFavorite: l10n.t('star, bookmark, unpin'),
      revealInTree: l10n.t('locate in the tree'),
    },
  ],
  [
    l10n.t('Keys'),
    {
      newKey: l10n.t('put, create'),
      saveTogether: l10n.t('save all, transaction, atomic'),
      renameKey: '',
      duplicateKey: l10n.t('clone'),
      deleteKey: l10n.t('remove'),
      deletePrefix: l10n.t('remove a directory'),
      openAs: l10n.t('format, encoding'),
      toggleManagedFields: '',
      setTimeToLive: l10n.t('TTL, expire'),
      attachToLease: '',
      renewLease: l10n.t('keep alive'),
      revokeLease: '',
      showLeases: l10n.t('TTL'),
      showLocks: l10n.t('mutex'),
      releaseLock: l10n.t('unlock, end a leadership'),
      replaceValues: '',
    },
  ],
  [
    l10n.t('History'),
    {
      showHistory: l10n.t(
        'what changed, who changed, show history, revisions, show deleted, undelete, bring back, restore objects, browse at revision, earlier state, between two states, last changes, incident, postmortem',
      ),
      whyUnhealthy: l10n.t('Pods that crash, root cause'),
      openAuditLog: l10n.t('who did it'),
      undoLastChange: l10n.t('revert'),
      restoreRevision: l10n.t('roll back an object'),
      browseNow: l10n.t('now'),
      compareWith: l10n.t('diff, drift'),
      openLog: l10n.t('WAL'),
    },
  ],
  [
    l10n.t('Export and Import'),
    {
      exportKeys: l10n.t('dump'),
      exportManifests: l10n.t('manifests'),
      importKeys: l10n.t('load'),
      copyToConnection: l10n.t('migrate to a different cluster'),
      saveValue: l10n.t('download'),
      loadValue: l10n.t('upload'),
      copyValue: l10n.t('clipboard'),
      copyAsCommand: l10n.t('etcdctl, command line'),
    },
  ],
  [
    l10n.t('Connections'),
    {
      addConnection: l10n.t('new cluster, ssh, kubeconfig'),
      editConnection: l10n.t('rename, endpoints, client certificate, password, read-only'),
      connect: '',
      disconnect: '',
      removeConnection: '',
      importConnections: '',
      exportConnections: l10n.t('share'),
      addToAgents: l10n.t('AI, MCP, chat'),
    },
  ],
  [
    l10n.t('Health and Space'),
    {
      runHealthCheck: l10n.t('slow, down, certificates, latency'),
      diagnose: l10n.t('does not start, crash, logs, troubleshoot'),
      freeSpace: l10n.t('disk full, quota, NOSPACE, database space exceeded'),
      analyzeSpace: l10n.t('size, largest objects, growth'),
      findLeftovers: l10n.t('orphans, stuck in Terminating, finalizers'),
      compact: l10n.t('discard history'),
      defragment: l10n.t('shrink the database'),
      disarmAlarm: l10n.t('NOSPACE, CORRUPT'),
      checkKubernetesUpgrade: l10n.t('removed API versions, deprecated'),
      checkEtcdUpgrade: l10n.t('update, version'),
    },
  ],
  [
    l10n.t('Backup'),
    {
      saveSnapshot: l10n.t('backup, back up the cluster'),
      checkBackups: l10n.t('verify, restore drill'),
      scheduleBackups: l10n.t('CronJob, timer'),
      planRestore: l10n.t('restore the cluster from a backup, disaster recovery'),
      rebuildSnapshot: l10n.t('corrupted member, no backup, point in time'),
      openSnapshot: l10n.t('browse a backup'),
      showSnapshotStatus: l10n.t('verify a backup'),
      startLocalMember: l10n.t('run etcd from a backup'),
      closeSnapshot: '',
    },
  ],
  [
    l10n.t('Security'),
    {
      auditEncryption: l10n.t('plaintext secrets'),
      createEncryptionConfiguration: l10n.t('encrypt secrets'),
      rotateEncryptionKey: l10n.t('new key for secrets'),
      setEncryptionConfiguration: l10n.t('decrypt secrets'),
      setKmsPlugin: l10n.t('decrypt secrets'),
      revealValues: l10n.t('secret, placeholder'),
      showDecodedData: l10n.t('secret, base64, password'),
      editDecryptedValue: '',
      showRawBytes: l10n.t('hex dump'),
      showAccess: l10n.t('users, roles, permissions, authentication'),
    },
  ],
  [
    l10n.t('Members'),
    {
      showDashboard: l10n.t('members, quorum, leader, status'),
      replaceMember: l10n.t('failed node'),
      addMember: l10n.t('scale up, learner'),
      removeMember: l10n.t('scale down'),
      promoteMember: l10n.t('learner'),
      moveLeader: l10n.t('transfer leadership'),
      editPeerUrls: l10n.t('change the address'),
    },
  ],
];

/** Returns all groups with their commands, whether or not these apply now. */
export function listGroups(): readonly (readonly [label: string, words: Words])[] {
  const grouped = groups();
  const others = Object.keys(commandList).filter(name => !grouped.some(([, words]) => name in words));
  return [...grouped, [l10n.t('More'), Object.fromEntries(others.map(name => [name, '']))]];
}

/**
 * Returns the commands whose conditions for the palette are true, in groups. Those that are in no group come last.
 * @param value returns the value of a name in a `when` clause.
 */
export function offeredTasks(
  declared: readonly DeclaredCommand[],
  value: (name: string) => unknown,
): readonly TaskGroup[] {
  const titles = new Map(
    declared.map(({ command, title }) => [command, typeof title === 'string' ? title : title.value]),
  );
  const isOffered = (name: keyof typeof commandList) => {
    const { palette = [] }: CommandEntry = commandList[name];
    return palette && name !== 'allTasks' && palette.every(condition => isTrue(condition, value));
  };
  return listGroups()
    .map(([label, words]) => ({
      label,
      tasks: (Object.entries(words) as [keyof typeof commandList, string][])
        .filter(([name]) => isOffered(name))
        .map(([name, words]) => ({ command: commands[name], title: titles.get(commands[name]) ?? name, words })),
    }))
    .filter(({ tasks }) => tasks.length > 0);
}

/** Evaluates `a`, `!a`, `a == text` and `a in b`. Any other condition is true, so that no command is lost. */
function isTrue(condition: string, value: (name: string) => unknown): boolean {
  const [, negation, name, operator, operand = ''] = /^(!?)([\w.]+)(?: (==|in) ([\w.]+))?$/.exec(condition) ?? [];
  if (name === undefined) {
    return true;
  }
  if (operator === 'in') {
    const list = value(operand);
    return Array.isArray(list) && list.includes(value(name));
  }
  return operator === '==' ? value(name) === operand : Boolean(value(name)) === (negation === '');
}
