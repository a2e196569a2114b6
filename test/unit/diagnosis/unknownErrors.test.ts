/** All messages here are made up, so no rule can know them. */

import assert from 'node:assert/strict';
import { diagnoseCapability } from '#capabilities/diagnosis/index';
import { chooseRequest } from '#capabilities/diagnosis/nextRequest';
import { textOfReport } from '#report/writers/reportText';
import { type LogEntry, logFormats, logWrappers, startOfEtcd } from '#test/support/logForms';
import { diagnoseTexts, printDiagnosis } from '#test/support/troubleCases';

const diagnoseLines = (...lines: readonly string[]) => diagnoseTexts({ stdin: lines.join('\n') });
const reportOf = async (...lines: readonly string[]) =>
  printDiagnosis(await diagnoseLines(...lines)).replaceAll(/\s+/g, ' ');
const json = (level: LogEntry['level'], message: string, rest: Partial<LogEntry> = {}) =>
  logFormats.json({ level, message, caller: 'etcdserver/server.go:1', ...rest });
const start = (version: string) => json('info', 'starting an etcd server', { fields: { 'etcd-version': version } });

async function failsScript(...lines: readonly string[]): Promise<boolean> {
  const { verdict, hasFailed } = diagnoseCapability.report(await diagnoseLines(...lines));
  return verdict.level === 'bad' || hasFailed === true;
}

describe('the diagnosis of what no rule knows', () => {
  it('says that etcd never ran if its program cannot be executed, in each wrapper', async () => {
    const lines = {
      'exec /usr/local/bin/etcd: exec format error': /never ran: .* different processor architecture/,
      'bash: ./etcd: cannot execute binary file: Exec format error': /never ran: .* different processor architecture/,
      "/usr/local/bin/etcd: /lib/x86_64-linux-gnu/libc.so.6: version `GLIBC_2.34' not found (required by /usr/local/bin/etcd)":
        /never ran: its program requires "GLIBC_2.34"/,
    };
    for (const [line, headline] of Object.entries(lines)) {
      for (const [name, wrap] of Object.entries(logWrappers)) {
        assert.match(await reportOf(wrap(line)), headline, name);
        assert.ok(await failsScript(wrap(line)), name);
      }
    }
  });

  it('does not quote what a health check leaves in the log', async () => {
    const error = "tls: client didn't provide a certificate";
    const probe = json('warn', 'rejected connection on peer endpoint', { error });
    assert.doesNotMatch(await reportOf(start('3.6.5'), probe, json('fatal', 'odd token')), /provide a certificate/);
  });

  it('shows the text of an error at each level, in each format and wrapper, alone and before other lines', async () => {
    const error = 'the flux gauge is upside down';
    const later: LogEntry = { level: 'info', message: 'ready to serve client requests', caller: 'embed/serve.go:1' };
    for (const [formatName, format] of Object.entries(logFormats)) {
      for (const [wrapperName, wrap] of Object.entries(logWrappers)) {
        for (const level of ['warn', 'error', 'fatal'] as const) {
          const entry = { level, message: 'odd token', caller: 'gauge/turn.go:7', error };
          for (const entries of [[entry], [startOfEtcd, entry], [startOfEtcd, entry, later]]) {
            const report = diagnoseCapability.report(await diagnoseLines(...entries.map(each => wrap(format(each)))));
            const text = textOfReport(report).replaceAll(/\s+/g, ' ');
            assert.ok(text.includes(error), `${formatName}, ${wrapperName}, ${level}, ${entries.length}: ${text}`);
          }
        }
      }
    }
  });

  it('shows each distinct error once, beside a known cause, and within a bound', async () => {
    const word = (number: number) =>
      number.toString(20).replaceAll(/./g, digit => 'ghijklmnopqrstuvwxyz'[parseInt(digit, 20)] ?? '');
    const warn = (error: string) => json('warn', 'failed to polish', { error });
    const full = json('fatal', 'failed to save', { error: 'no space left on device' });
    const report = await reportOf(warn('knob 1 is loose'), warn('lever is stuck'), warn('knob 22 is loose'), full);
    assert.match(report, /The disk of etcd is full.*knob 22 is loose \(2×\).*lever is stuck/);
    assert.equal(report.match(/no space left/g)?.length, 1);
    const { errors } = await diagnoseLines(...Array.from({ length: 5000 }, (_, at) => warn(`odd ${word(at)}`)), full);
    assert.ok(errors.length <= 50 && errors[0]?.text.endsWith(word(4999)));
  });

  it('cuts requests and credentials out of them', async () => {
    const { errors } = await diagnoseLines(
      'Mar 02 09:00:00 cp-1 etcd[70]: etcd Version: 3.4.30',
      'Mar 02 09:00:00 cp-1 etcd[70]: failed to polish request "put:<key:"/a" value:"hunter2" >" with response ""',
      'Mar 02 09:00:00 cp-1 etcd[70]: failed to read {Key:/a Value:hunter2}',
      'Mar 02 09:00:00 cp-1 etcd[70]: failed to apply {Index:7 Data:[104 117 110]} hunter2',
      'Mar 02 09:00:00 cp-1 etcd[70]: failed to turn {Method:PUT Path:/a Val:hunter2}: the knob is loose',
      'Mar 02 09:00:00 cp-1 etcd[70]: failed to lift odd.Lever{Text:"a}hunter2", Size:1}',
      'Mar 02 09:00:00 cp-1 etcd[70]: failed to cut {inner:{a:1} text:hunter2',
      'EtcdException: etcd error: Compare failed : [hunter2 != a]',
      'Mar 02 09:00:00 cp-1 etcd[70]: cannot reach https://root:hunter2@gauge',
      'Mar 02 09:00:00 cp-1 etcd[70]: recognized and used environment variable ETCD_ODD=hunter2',
    );
    const report = JSON.stringify(errors);
    assert.match(report, /failed to polish/);
    assert.doesNotMatch(report, /hunter2/);
  });

  it('keeps the words after a flag, and after a struct', async () => {
    const flag = json('warn', 'odd while --client-cert-auth is enabled', { error: 'the gauge is upside down' });
    assert.match(await reportOf(flag), /the gauge is upside down/);
    assert.match(await reportOf(json('error', 'failed to turn {Val:a}: the knob is loose')), /the knob is loose/);
  });

  it('does not blame a container that was replaced long ago', async () => {
    const row = (age: string, state: string, pod = 'etcd-cp1') =>
      `3f2a1b 9c8d7e ${age} ago ${state} etcd 7 5a6b7c ${pod}`;
    const exited = row('9 days', 'Exited');
    assert.ok(!(await failsScript(row('3 days', 'Running'), exited)));
    assert.ok(await failsScript(row('8 seconds', 'Running'), row('2 minutes', 'Exited')));
    assert.ok(await failsScript(row('3 days', 'Running', 'etcd-cp2'), exited));
  });

  it('shows the last line before an ending, and not the stack of a panic', async () => {
    const journal = (text: string) => `Mar 02 09:00:00 cp-1 etcd[70]: ${text}`;
    const exit = 'Mar 02 09:00:01 cp-1 systemd[1]: etcd.service: Main process exited, code=exited, status=1/FAILURE';
    const begin = journal('etcd Version: 3.4.30');
    assert.match(await reportOf(begin, journal('the gauge is upside down'), exit), /✕ cp-1 is down.*upside down/);
    assert.match(await reportOf(begin, journal('the gauge is upside down')), /upside down/);
    assert.doesNotMatch(await reportOf(begin, journal('panic: odd'), journal('main.main()'), exit), /main\.main/);
    assert.match(
      await reportOf(begin, journal('listen tcp: lookup localhost on 10.0.0.53:53: no such host')),
      /✕ cp-1 cannot start: the name "localhost".*\/etc\/hosts/,
    );
    assert.match(await reportOf(start('3.5.21'), 'run.sh: line 3:  57 Killed  etcd --name a'), /✕ Something outside/);
    assert.match(
      await reportOf(`INFO[2026-03-02 09:00:00] ${json('fatal', 'odd gauge')}  component=etcd`),
      /odd gauge/,
    );
    const killed = await reportOf(`etcd-1  | ${start('3.5.21')}`, 'etcd-1 exited with code 137');
    assert.match(killed, /✕ Something outside of etcd kills.*On its node/);
  });

  it('gives an ending its area, and no step', async () => {
    for (const [lines, area] of [
      [[json('fatal', 'odd', { caller: 'membership/cluster.go:1' })], /code for the member list/],
      [[json('panic', 'odd', { caller: 'wal/wal.go:1' })], /code for the write-ahead log/],
      [
        [start('3.6.9'), 'panic: odd', 'go.uber.org/zap.(*Logger).Panic()', 'go.etcd.io/bbolt._assert(...)'],
        /the database/,
      ],
    ] as const) {
      const report = await reportOf(...lines);
      assert.match(report, area);
      assert.doesNotMatch(report, /member remove|mv |restore-plan|rebuild/);
    }
  });

  it('puts the release together with an ending, and with the version of the data', async () => {
    const panic = json('panic', 'failed to nodeToMember');
    assert.match(await reportOf(start('3.6.2'), panic), /✕ Probably: .*known defect of etcd 3\.6\.2.*20340.*3\.6\.4/);
    assert.doesNotMatch(await reportOf(start('3.6.4'), panic), /20340/);
    assert.match(await reportOf(panic), /does not recognize.*20340/);
    const stored = json('info', 'set cluster version from store', { fields: { 'cluster-version': '3.6' } });
    assert.match(
      await reportOf(start('3.5.9'), stored, json('fatal', 'odd')),
      /newer release.*runs etcd 3\.5\.9, and its data is of etcd 3\.6/,
    );
    assert.doesNotMatch(await reportOf(start('3.6.9'), stored, json('fatal', 'odd')), /newer release/);
  });

  it('blames the endpoint that fails beside healthy ones', async () => {
    const lines = [
      'https://10.0.0.1:2379 is healthy: successfully committed proposal: took = 9ms',
      'https://10.0.0.3:2379 is unhealthy: failed to commit proposal: context deadline exceeded',
      'Error: unhealthy cluster',
    ];
    assert.match(await reportOf(...lines), /✕ Some endpoints work, but not "https:\/\/10\.0\.0\.3:2379".*has a quorum/);
  });

  const talos = ['ID       etcd', 'STATE    Running', 'HEALTH   Fail'];

  it('prints the steps of Talos for Talos, without a host that is none', async () => {
    const removed = json('warn', 'server error', { error: 'the member has been permanently removed from the cluster' });
    const report = await reportOf(...talos, removed);
    assert.match(report, /talosctl --nodes=NODE_ADDRESS reset/);
    assert.doesNotMatch(report, /as root|etcdctl|=etcd /);
  });

  it('asks for one thing, by a command for that system, and does not end with 0', async () => {
    for (const [lines, command] of [
      [talos, /^talosctl --nodes=NODE_ADDRESS logs etcd /],
      [['Job for etcd.service failed because the control process exited with error code.'], /^journalctl -u etcd /],
      [['Mar 02 09:00:00 n1 systemd[1]: etcd.service start operation timed out. Terminating.'], /^journalctl -u etcd /],
      [['× etcd-events.service - etcd', '     Active: failed (Result: exit-code)'], /^journalctl -u etcd-events /],
      [['apisix-etcd-0 0/1 CrashLoopBackOff 7 12m'], /^etcdscope diagnose --kube-context /],
      [['10.0.0.3 etcd Failed ? 2m ago odd', '10.0.0.4 etcd Running OK 2h ago Health check successful'], /^talosctl /],
      [['[{"endpoint":"10.0.0.1:2379","health":true},{"endpoint":"10.0.0.2:2379","health":false}]'], /10\.0\.0\.2$/],
      [['Job for snap.a.daemon-etcd.service failed.'], /^journalctl -u snap\.a\.daemon-etcd /],
      [['etcd-0 0/1 Pending 0 12m'], /--kube-context /],
      [['etcd-0 0/1 ImagePullBackOff 0 12m'], /--kube-context /],
      [['pod/myetcd-0 0/1 Running 4 10m'], /--kube-context /],
      [['etcd-cp2 0/1 CrashLoopBackOff 7 12m', json('info', 'ready to serve client requests')], /--kube-context /],
      [['Name:  shop-etcd-0', '    State: Waiting', '      Reason:  CrashLoopBackOff'], /--kube-context /],
      [['$ docker-compose ps', 'shop_etcd_1   etcd --name ...   Exit 2'], /^docker compose logs /],
      [['10.0.0.1:2379 is healthy: ok', '10.0.0.2 is unhealthy: odd'], /--ssh 10\.0\.0\.1 --ssh 10\.0\.0\.2$/],
      [['Mar 02 09:00:00 n1 rke2[9]: dial tcp 127.0.0.1:2379: connect: connection refused'], /--ssh n1$/],
      [[json('info', 'ready to serve client requests'), 'SIGBUS: bus error'], /--ssh NODE_ADDRESS$/],
      [['3f2a1b 9c8d7e 2 minutes ago Exited etcd 7 5a6b7c etcd-cp1'], /^etcdscope diagnose --ssh NODE_ADDRESS$/],
      [['3f2a quay/etcd "etcd" 1 hour ago   Exited (1) 2 minutes ago   shop-etcd-1'], /^docker logs .*shop-etcd-1 /],
      [['Error: dial tcp 10.0.0.7:2379: connect: connection refused'], /^etcdscope diagnose --ssh 10\.0\.0\.7$/],
      [[`Mar 02 09:00:00 n1 k3s[9]: ${start('3.5.21')}`], /^etcdscope diagnose --ssh n1$/],
      [[json('fatal', 'odd', { caller: 'mvcc/kvstore.go:1' })], /^etcdscope diagnose DATA_DIRECTORY$/],
    ] as const) {
      assert.match(chooseRequest(await diagnoseLines(...lines))?.command ?? '', command, lines[0]);
      assert.ok(await failsScript(...lines), lines[0]);
    }
    assert.match(await reportOf('apisix-etcd-0 0/1 CrashLoopBackOff 7 12m'), /the Pod "apisix-etcd-0"/);
    assert.match(await reportOf('Mar 02 09:00:00 n1 kernel: etcd invoked oom-killer: gfp_mask=0x0'), /✕ .*memory/);
  });
});
