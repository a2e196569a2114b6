import * as l10n from '@vscode/l10n';
import { shellWord } from '#core/base/shellQuoting';
import { visibleText } from '#core/base/visibleText';
import type { ConnectionConfiguration } from '#core/connections/connectionConfiguration';
import { findServerFolder } from '#core/nodes/nodePaths';
import { nameText } from '#report/messageText';

/** When backups are saved, and how many are kept. */
export interface BackupSchedule {
  /** As in a crontab. */
  readonly cron: string;
  /** As in `OnCalendar=` of a systemd timer. */
  readonly calendar: string;
  readonly keep: number;
}

export const schedules = {
  daily: { cron: '30 2 * * *', calendar: '*-*-* 02:30:00', keep: 14 },
  /** Keeps the backups of a week. */
  everySixHours: { cron: '30 */6 * * *', calendar: '*-*-* 00/6:30:00', keep: 28 },
  hourly: { cron: '30 * * * *', calendar: '*-*-* *:30:00', keep: 48 },
} as const satisfies Record<string, BackupSchedule>;

export interface BackupPlan {
  readonly connection: Pick<ConnectionConfiguration, 'name' | 'endpoints' | 'tls' | 'username'>;
  readonly schedule: BackupSchedule;
  /** True to also save the keys of kubeadm. */
  readonly savesPki?: boolean | undefined;
  /** False if the cluster is known to store no objects of Kubernetes. */
  readonly hasKubernetes?: boolean | undefined;
}

export const backupFolder = '/var/backups/etcd';
export const keysFolder = '/var/backups/kubernetes-pki';
export const tokensFolder = '/var/backups/cluster-tokens';
export const scriptPath = '/usr/local/sbin/etcd-backup';
const passwordFile = '/etc/etcd-backup.env';

/**
 * The name of a snapshot that is not checked yet. The next backup overwrites what an interrupted one left, so that the
 * disk does not fill up: etcd often has its data on the same one.
 */
export const incompleteFile = 'incomplete.db';

/**
 * Returns the script that saves a backup on a machine of the cluster, for a POSIX shell.
 * @param instructions how to run it on a schedule: lines of comments.
 */
export function backupScript(plan: BackupPlan, instructions: readonly string[]): string {
  const { connection, schedule, savesPki, hasKubernetes = true } = plan;
  const ifKubernetes = (...all: readonly string[]) => (hasKubernetes ? all : []);
  const { name, endpoints, tls, username } = connection;
  const variables = [
    ['CACERT', tls?.caFile],
    ['CERT', tls?.certificateFile],
    ['KEY', tls?.keyFile],
    ['USER', username],
  ] as const;
  const passwordLines = username ? readPassword() : [];
  const pkiLines = savesPki ? savePki() : [];
  return lines(
    '#!/bin/sh',
    ...comment(l10n.t('etcd-backup: saves a snapshot of {cluster}.', { cluster: nameText(name) })),
    ...comment(l10n.t('These backups run on the cluster, without VS Code.')),
    '#',
    ...instructions,
    '#',
    ...backupNotes(hasKubernetes),
    '',
    'set -eu',
    'umask 077',
    // The PATH of cron has no /usr/local/bin.
    'PATH=$PATH:/usr/local/bin',
    '',
    ...comment(l10n.t('Use a different disk than etcd if you can: etcd fails when its disk is full.')),
    `folder=${backupFolder}`,
    `keep=${schedule.keep}`,
    '',
    ...comment(
      l10n.t(
        'Endpoints that this machine can reach. The first healthy one is used, because etcdctl accepts a single endpoint for snapshots. Certificates are files on this machine.',
      ),
    ),
    ...ifKubernetes(...comment(l10n.t('Those of kubeadm are in {folder}.', { folder: '/etc/kubernetes/pki/etcd' }))),
    `set -- ${endpoints.map(shellWord).join(' ')}`,
    ...variables.flatMap(([variable, value]) => (value ? [`export ETCDCTL_${variable}=${shellWord(value)}`] : [])),
    ...passwordLines,
    '',
    ...copyFunction(),
    '',
    ...ifKubernetes(...tokenCopyFunction(), ''),
    ...failFunction,
    '',
    ...comment(l10n.t('Shows the output of a command only if it fails, so that cron sends mail only then.')),
    'run() {',
    '  output=$("$@" 2>&1) || fail "$output"',
    '}',
    '',
    'mkdir -p "$folder"',
    'cd "$folder"',
    'exec 9>.lock',
    'flock -n 9 || fail "another backup is still running"',
    '',
    // Verified with etcdctl 3.7.1: `snapshot status` prints its help and exits with 0, even without a file.
    ...comment(l10n.t('etcdutl checks the snapshots. etcd 3.4 has none, and etcdctl 3.6 can no longer check them.')),
    'if command -v etcdutl >/dev/null; then',
    '  checker=etcdutl',
    'elif etcdctl version | grep -q "^etcdctl version: 3\\.[0-5]\\."; then',
    '  checker=etcdctl',
    'else',
    '  fail "etcdutl is missing, without which snapshots cannot be checked. Install it from the release of your etcd."',
    'fi',
    '',
    ...healthNote(),
    'errors=',
    'until output=$(ETCDCTL_ENDPOINTS=$1 etcdctl get health --keys-only 2>&1); do',
    '  errors="$errors',
    '$1: $output"',
    '  shift',
    '  [ "$#" -gt 0 ] || fail "no endpoint answers with a quorum:$errors"',
    'done',
    'export ETCDCTL_ENDPOINTS="$1"',
    '',
    `run etcdctl --command-timeout=15m snapshot save ${incompleteFile}`,
    `run "$checker" snapshot status ${incompleteFile}`,
    '',
    ...keepSnapshot(hasKubernetes),
    ...ifKubernetes(...copyToken()),
    ...pkiLines,
  );
}

/** Returns comments before the command that checks a member. */
export function healthNote(): readonly string[] {
  // Verified with etcd 3.5: without a quorum, `endpoint status` exits with 0. `endpoint health` also fails during a
  // NOSPACE alarm, when a backup is needed most.
  return comment(
    l10n.t(
      'A member without a quorum still saves snapshots, but they lack recent changes. This check requires a quorum.',
    ),
  );
}

/** Returns comments on what a backup contains and how to restore it. */
export function backupNotes(hasKubernetes = true): readonly string[] {
  const ifKubernetes = (text: string) => (hasKubernetes ? comment(text) : []);
  return [
    ...comment(l10n.t('Each snapshot contains every value of the cluster.')),
    ...ifKubernetes(
      l10n.t(
        'Kubernetes Secrets in it are plaintext unless encryption at rest is enabled. If it is, a restore also requires the EncryptionConfiguration: store a copy of it separately.',
      ),
    ),
    '#',
    ...comment(
      l10n.t(
        'To view a snapshot, run "{open}" in VS Code. To restore the cluster, run "{plan}" on it: it lists the commands for each member, even if no member answers.',
        { open: 'etcd: Open Snapshot File…', plan: 'etcd: Restore Plan…' },
      ),
    ),
    '#   etcdscope snapshot restore-plan SNAPSHOT.db --system SYSTEM',
    ...comment(l10n.t('To check that the backups are recent and usable:')),
    `#   etcdscope snapshot check NODE:${backupFolder} --ssh NODE`,
    ...ifKubernetes(
      l10n.t(
        'A snapshot does not have the keys of the CAs, or sa.key. With kubeadm, keep a copy of /etc/kubernetes/pki separately: without it, no certificate or token is valid on new machines.',
      ),
    ),
  ];
}

/** Reads the password from a file, because scripts are copied and committed. */
function readPassword(): readonly string[] {
  return [
    ...comment(
      l10n.t('FILL IN: create {file} with mode 0600 and the line {line}. The user requires the role root.', {
        file: passwordFile,
        line: "ETCDCTL_PASSWORD='…'",
      }),
    ),
    `. ${passwordFile}`,
    'export ETCDCTL_PASSWORD',
  ];
}

/** Defines the function that copies a snapshot, for the user to fill in. */
export function copyFunction(): readonly string[] {
  return [
    ...comment(
      l10n.t(
        'FILL IN: a backup that exists only on this machine is lost with it. Replace the echo line with a command that copies the file "$1", encrypted if possible, for example:',
      ),
    ),
    '#   rclone copy "$1" remote:etcd-backups',
    '#   aws s3 cp "$1" s3://bucket/etcd-backups/',
    '#   scp "$1" backup@host:etcd-backups/',
    'copy_off_machine() {',
    '  echo "etcd backup: $1 exists only on this machine. Fill in copy_off_machine." >&2',
    '}',
  ];
}

/** Defines the function that reports an error and ends the script. */
export const failFunction: readonly string[] = ['fail() {', '  echo "etcd backup failed: $1" >&2', '  exit 1', '}'];

/**
 * Returns the end of a script, in the folder of the backups: compares the digest of the new snapshot, gives it its
 * final name, deletes old ones and copies it. Runs in BusyBox as well.
 * @param savesToken True to save the token of k3s or RKE2 for as long as its snapshot.
 */
export function keepSnapshot(savesToken = false): readonly string[] {
  return [
    // Verified with etcd 3.4 and 3.5: the status of a file with a changed value is reported without an error.
    ...comment(
      l10n.t('The last 32 bytes are the SHA-256 digest of the rest. etcd itself checks it only during a restore.'),
    ),
    `size=$(wc -c <${incompleteFile})`,
    `digest=$(head -c "$((size - 32))" ${incompleteFile} | sha256sum | cut -d " " -f 1)`,
    `expected=$(tail -c 32 ${incompleteFile} | od -An -v -tx1 | tr -d "[:space:]")`,
    '[ "$digest" = "$expected" ] || fail "the snapshot does not match its digest"',
    'snapshot=etcd-$(date -u +%Y%m%dT%H%M%SZ).db',
    `mv ${incompleteFile} "$snapshot"`,
    '',
    ...(savesToken ? saveToken() : []),
    ...comment(l10n.t('Deletes the oldest snapshots, but never the new one, even if the clock was set back.')),
    ...comment(
      l10n.t(
        'The largest one is kept as well: if etcd was replaced by an empty one, all new snapshots are valid, but contain nothing.',
      ),
    ),
    'set -- etcd-20*Z.db',
    // Snapshots often have the same size. `ls -S` would begin with the oldest of them.
    'largest=$(ls -ln "$@" | sort -s -n -k 5,5 | tail -n 1 | sed "s/.* //")',
    'while [ "$#" -gt "$keep" ]; do',
    `  [ "$1" = "$snapshot" ] || [ "$1" = "$largest" ] || rm -f "$1"${savesToken ? ' "$tokens/$1.token"' : ''}`,
    '  shift',
    'done',
    '',
    'copy_off_machine "$PWD/$snapshot" || fail "$snapshot was saved, but could not be copied off this machine"',
    'echo "Saved $PWD/$snapshot ($size bytes)"',
  ];
}

export function pkiWarning(): string {
  return l10n.t(
    'Whoever has these keys controls the cluster. Copy them off this machine once, encrypted, and keep them apart from the snapshots.',
  );
}

/**
 * Names the archive after its keys, so that those of a cluster that was set up anew do not replace the ones that older
 * snapshots require.
 */
export function savePki(): readonly string[] {
  return [
    '',
    ...comment(`${l10n.t('Saves the CAs and sa.key of kubeadm.')} ${pkiWarning()}`),
    `keys=${keysFolder}`,
    'mkdir -p "$keys" && chmod 700 "$keys"',
    'cd /etc/kubernetes && [ -s pki/ca.key ] && [ -s pki/sa.key ] || fail "$snapshot was saved, but ca.key or sa.key is missing"',
    'archive=$keys/pki-$(cat pki/ca.crt pki/ca.key pki/sa.key | sha256sum | cut -c 1-12).tar.gz',
    'tar -czhf "$keys/.new" pki',
    '[ -e "$archive" ] || echo "etcd backup: $archive is new. Copy it off this machine, apart from the snapshots." >&2',
    'mv "$keys/.new" "$archive"',
  ];
}

/** Defines the folder for the token of k3s and RKE2, and the function that copies it, for the user to fill in. */
function tokenCopyFunction(): readonly string[] {
  return [
    ...comment(
      l10n.t(
        'FILL IN on k3s and RKE2: a restore on a new machine requires the token of the cluster. Whoever has the token and a snapshot can read the keys of the cluster, so copy the file "$1" to a place that readers of the snapshots cannot access.',
      ),
    ),
    `tokens=${tokensFolder}`,
    'copy_token_off_machine() {',
    '  echo "etcd backup: $1 exists only on this machine. Fill in copy_token_off_machine." >&2',
    '}',
  ];
}

/** Saves the token of k3s and RKE2. It can change, so each snapshot has its own copy. */
function saveToken(): readonly string[] {
  return [
    ...comment(l10n.t('Saves the token of k3s or RKE2, and moves all tokens out of the folder of the snapshots.')),
    '[ ! "$tokens" -ef . ] || fail "the tokens must be in a different folder than the snapshots"',
    'keep_token() {',
    '  mkdir -p "$tokens"',
    '  chmod 700 "$tokens"',
    '  cat "$1" >"$tokens/$2"',
    '}',
    `for token in ${findServerFolder('k3s')}/token ${findServerFolder('rke2')}/token; do`,
    '  [ ! -s "$token" ] || keep_token "$token" "$snapshot.token"',
    'done',
    'for token in etcd-20*Z.db.token; do',
    '  [ -f "$token" ] || continue',
    '  keep_token "$token" "$token"',
    '  rm "$token"',
    'done',
    '',
  ];
}

/** Copies the token last, so that a failure does not keep the snapshot on the machine. */
function copyToken(): readonly string[] {
  return [
    '',
    'if [ -e "$tokens/$snapshot.token" ]; then',
    '  copy_token_off_machine "$tokens/$snapshot.token" || fail "$snapshot was saved, but its token could not be copied off this machine"',
    'fi',
  ];
}

/** Returns lines of comments, for a shell, systemd and YAML. Characters that could end the line are replaced. */
export function comment(text: string, indent = 0): readonly string[] {
  const wrapped = visibleText(text).match(/\S.{0,95}(?= |$)|\S+/g) ?? [];
  return wrapped.map(line => `${' '.repeat(indent)}# ${line}`);
}

export function lines(...all: readonly string[]): string {
  return `${all.join('\n')}\n`;
}
