import * as l10n from '@vscode/l10n';
import { type BackupPlan, backupScript, comment, lines, scriptPath } from './backupScript';

/** A document for the user to save on the cluster's machines. */
export interface BackupFile {
  /** The language in VS Code. */
  readonly language: 'shellscript' | 'ini' | 'yaml';
  readonly text: string;
}

/** Returns a script, and the service and the timer that run it. */
export function systemdFiles(plan: BackupPlan): readonly BackupFile[] {
  const folder = '/etc/systemd/system';
  const instructions = [
    ...comment(l10n.t('Save the three files on one machine of the cluster that has etcdctl and etcdutl:')),
    `#   ${scriptPath} (chmod 700)`,
    `#   ${folder}/etcd-backup.service`,
    `#   ${folder}/etcd-backup.timer`,
    ...comment(l10n.t('As root, test it once, then enable the timer:')),
    '#   systemctl daemon-reload',
    '#   systemctl start etcd-backup.service && journalctl --unit=etcd-backup --lines=20',
    '#   systemctl enable --now etcd-backup.timer',
  ];
  const service = lines(
    ...comment(l10n.t('{file}: saves a snapshot of etcd.', { file: 'etcd-backup.service' })),
    '[Unit]',
    'Description=Save a snapshot of etcd',
    'Wants=network-online.target',
    'After=network-online.target',
    ...comment(l10n.t('FILL IN: a unit that notifies you when a backup fails.')),
    '#OnFailure=',
    '',
    '[Service]',
    'Type=oneshot',
    `ExecStart=${scriptPath}`,
    'UMask=0077',
    'TimeoutStartSec=1h',
  );
  const timer = lines(
    ...comment(l10n.t('{file}: starts {service}.', { file: 'etcd-backup.timer', service: 'etcd-backup.service' })),
    '[Unit]',
    'Description=Save snapshots of etcd on a schedule',
    '',
    '[Timer]',
    `OnCalendar=${plan.schedule.calendar}`,
    ...comment(l10n.t('Saves a missed backup as soon as the machine runs again.')),
    'Persistent=true',
    '',
    '[Install]',
    'WantedBy=timers.target',
  );
  return [
    { language: 'shellscript', text: backupScript(plan, instructions) },
    { language: 'ini', text: service },
    { language: 'ini', text: timer },
  ];
}

/** Returns a script whose comments contain the line for cron. */
export function cronFiles(plan: BackupPlan): readonly BackupFile[] {
  const instructions = [
    ...comment(
      l10n.t(
        'Save this file as {path} on one machine of the cluster that has etcdctl and etcdutl. Test it once as root:',
        {
          path: scriptPath,
        },
      ),
    ),
    `#   chmod 700 ${scriptPath} && ${scriptPath}`,
    ...comment(l10n.t('Then add it to cron, which sends mail to root when a backup fails:')),
    `#   echo '${plan.schedule.cron} root ${scriptPath} >/dev/null' >/etc/cron.d/etcd-backup`,
  ];
  return [{ language: 'shellscript', text: backupScript(plan, instructions) }];
}
