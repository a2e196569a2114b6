import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { parse } from 'yaml';
import { type BackupFile, cronFiles, systemdFiles } from '#capabilities/backups/schedule/backupFiles';
import { backupScheduleCapability } from '#capabilities/backups/schedule/backupScheduleCapability';
import { backupScript, schedules } from '#capabilities/backups/schedule/backupScript';
import { type ClusterEtcd, cronJobFiles } from '#capabilities/backups/schedule/cronJob';
import { bytesFromText } from '#core/base/bytes';
import { encodeNew } from '#core/kubernetes/encodeEdit';
import { registryPrefixes } from '#core/kubernetes/registryPath';
import { textOfReport } from '#report/writers/reportText';
import { skip } from '#test/support/skip';
import { temporaryFolder } from '#test/support/temporaryFolder';
import { skipOnWindows } from '#test/support/windows';

const reboot = "'; reboot; $(reboot) `reboot` %n \\";
const hostile = {
  name: `a\nreboot\r\u2028reboot\u0085${reboot} ${'x'.repeat(150)}`,
  endpoints: [`https://etcd/${reboot}`, 'https://second'],
  tls: { caFile: `/ca\n${reboot}`, certificateFile: `/cert ${reboot}`, keyFile: `/key ${reboot}` },
  username: `root${reboot}`,
};
const plan = { connection: hostile, schedule: schedules.daily };

interface CronJob {
  readonly spec: {
    readonly schedule: string;
    readonly concurrencyPolicy: string;
    readonly jobTemplate: { readonly spec: { readonly template: { readonly spec: PodSpec } } };
  };
}

interface PodSpec {
  readonly initContainers: readonly { readonly image: string; readonly command: readonly string[] }[];
  readonly containers: readonly { readonly command: readonly string[] }[];
}

function textOf([file]: readonly BackupFile[]): string {
  assert.ok(file);
  return file.text;
}

function podOf(etcd: ClusterEtcd): PodSpec {
  const { spec } = parse(textOf(cronJobFiles(plan, etcd))) as CronJob;
  return spec.jobTemplate.spec.template.spec;
}

/** Returns the lines that are neither empty nor a comment. */
function effective(text: string): readonly string[] {
  return text.split('\n').filter(line => !/^\s*(#|$)/.test(line));
}

describe('the files for scheduled backups', () => {
  const harmless = { connection: { name: 'a', endpoints: ['http://a'] }, schedule: schedules.daily };

  it('contain nothing of a hostile name but in comments', () => {
    const named = { ...harmless, connection: { ...harmless.connection, name: hostile.name } };
    const all = (from: typeof harmless) => [
      ...systemdFiles(from),
      ...cronFiles(from),
      ...cronJobFiles(from, { version: '3.5.21' }),
    ];
    assert.deepEqual(
      all(named).map(({ text }) => effective(text)),
      all(harmless).map(({ text }) => effective(text)),
    );
  });

  it('pass hostile endpoints, paths and user names to etcdctl as they are', function () {
    skipOnWindows(this, 'Windows has no POSIX shell');
    const assignments = effective(backupScript(plan, [])).filter(line =>
      /^(set -- .*https|export ETCDCTL_\w+=(?!"\$))/.test(line),
    );
    const print = 'printf "%s\\n" "$@" "$ETCDCTL_CACERT" "$ETCDCTL_CERT" "$ETCDCTL_KEY" "$ETCDCTL_USER"';
    const script = [...assignments, print].join('\n');
    assert.deepEqual(execFileSync('sh', ['-euc', script], { encoding: 'utf8' }).trimEnd().split('\n'), [
      ...hostile.endpoints,
      hostile.tls.caFile.replace('\n', '\uFFFD'),
      hostile.tls.certificateFile,
      hostile.tls.keyFile,
      hostile.username,
    ]);
  });

  it('read the password from a file, only for a user', () => {
    assert.match(backupScript(plan, []), /^\. \/etc\/etcd-backup\.env$/m);
    assert.doesNotMatch(backupScript(harmless, []), /PASSWORD/);
  });

  it('have the schedule in the notation of each system', () => {
    const frequent = { ...harmless, schedule: schedules.everySixHours };
    assert.match(textOf(cronFiles(frequent)), /'30 \*\/6 \* \* \* root \/usr\/local\/sbin\/etcd-backup /);
    assert.match(systemdFiles(frequent)[2]?.text ?? '', /^OnCalendar=\*-\*-\* 00\/6:30:00$/m);
    const { spec } = parse(textOf(cronJobFiles(frequent, {}))) as CronJob;
    assert.deepEqual([spec.schedule, spec.concurrencyPolicy], ['30 */6 * * *', 'Forbid']);
  });
});

describe('the systemd units for backups', () => {
  it('are accepted by systemd', async function () {
    if (spawnSync('systemd-analyze', ['--version']).status !== 0) {
      skip(this, 'there is no systemd-analyze');
    }
    const folder = temporaryFolder();
    const [, service, timer] = systemdFiles(plan);
    assert.ok(service && timer);
    // The script is not installed here.
    await writeFile(join(folder, 'etcd-backup.service'), service.text.replace(/^ExecStart=.*$/m, 'ExecStart=/bin/sh'));
    await writeFile(join(folder, 'etcd-backup.timer'), timer.text);
    const { status, stderr } = spawnSync('systemd-analyze', ['verify', join(folder, 'etcd-backup.timer')], {
      encoding: 'utf8',
    });
    assert.deepEqual([status, stderr], [0, '']);
  });
});

describe('the CronJob for backups', () => {
  it('is one that the API server stores', () => {
    const key = bytesFromText('/registry/cronjobs/kube-system/etcd-backup');
    const etcd = { image: 'registry.example/etcd:3.5.21-0' };
    // Throws for unknown fields and wrong types.
    assert.ok(encodeNew(key, textOf(cronJobFiles(plan, etcd)), 'yaml', registryPrefixes).length > 0);
  });

  it("uses the image of the cluster's etcd pods if it can check snapshots", () => {
    const digest = `sha256:${'0a'.repeat(32)}`;
    const tools = (etcd: ClusterEtcd) =>
      podOf(etcd).initContainers.map(({ image, command }) => `${image} ${command[0]?.replace('/usr/local/bin/', '')}`);
    const usable = [
      ['registry.example/etcd:3.4.13-0', 'etcdctl'],
      ['registry.example:5000/mirror/k8s/etcd:3.5.21-0', 'etcdctl'],
      [`registry.example/etcd:v3.6.5@${digest}`, 'etcdutl'],
      ['etcd:3.7.1', 'etcdutl'],
      // The version of the cluster.
      [`registry.example/etcd@${digest}`, 'etcdctl'],
    ] as const;
    for (const [image, tool] of usable) {
      assert.deepEqual(tools({ image, version: '3.5.21' }), [
        `${image} etcdctl`,
        `${image} etcdctl`,
        `${image} ${tool}`,
      ]);
    }
  });

  it('leaves the image empty if there is none, and says which version to use', () => {
    const later = /FILL IN an image of etcd 3\.6\.5 or later/;
    const hostileImages = ['a"\n  command: [reboot]', 'a b:3.5.21', 'a:3.5.21 # b', '', `${'a'.repeat(500)}:3.5.21`];
    const cases: readonly (readonly [ClusterEtcd, RegExp])[] = [
      [{}, later],
      [{ version: '3.6.4' }, later],
      [{ image: 'registry.example/etcd:3.6.4-0', version: '3.6.4' }, later],
      [{ version: '3.5.0\nreboot' }, later],
      ...hostileImages.map(image => [{ image, version: '3.5.21' }, /FILL IN the image of etcd 3\.5\.21/] as const),
    ];
    for (const [etcd, note] of cases) {
      assert.match(textOf(cronJobFiles(plan, etcd)), note);
      assert.deepEqual(
        podOf(etcd).initContainers.map(({ image }) => image),
        ['', '', ''],
      );
    }
  });

  it('has no text that Kubernetes would replace in a command', () => {
    // `$$` becomes `$`, and `$(NAME)` the value of a variable.
    const [{ command } = { command: [] }] = podOf({}).containers;
    assert.doesNotMatch(command.join('\n'), /\$\$|\$\(\w+\)/);
  });
});

describe('the files of a schedule in a terminal', () => {
  it('are printed unchanged, so that they work if they are saved as they are', () => {
    const plain = { ...plan, connection: { name: 'lab', endpoints: ['https://etcd:2379'] } };
    for (const files of [systemdFiles(plain), cronFiles(plain), cronJobFiles(plain, {})]) {
      const printed = textOfReport(backupScheduleCapability.report(files), { showsAll: true });
      for (const { text } of files) {
        assert.ok(printed.includes(`\n${text.trimEnd()}\n`), printed);
      }
    }
  });
});
