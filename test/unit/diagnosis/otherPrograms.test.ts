import assert from 'node:assert/strict';
import { diagnoseTexts, printDiagnosis, type Texts } from '#test/support/troubleCases';

const json = (level: string, ts: string, msg: string, fields: object = {}) =>
  JSON.stringify({ level, ts, msg, ...fields });
const healthy = json('info', '2026-03-02T14:00:00Z', 'finished scheduled compaction');
const logrus = (level: string, message: string, time = '2026-03-02T09:00:00Z') =>
  `time="${time}" level=${level} msg=${JSON.stringify(message)}`;
const klog = (start: string, message: string) => `${start}.000000       1 logging.go:55] ${message}`;
const dialError = (error: string) =>
  `[core] grpc: addrConn.createTransport failed to connect to {Addr: "localhost:2379"}. Err: ${error}`;
const refused = dialError('dial tcp [::1]:2379: connect: connection refused');

const reportOn = async (texts: Texts) => printDiagnosis(await diagnoseTexts(texts));
const reportOf = (...lines: readonly string[]) => reportOn({ paste: lines.join('\n') });

describe('the lines of the programs around etcd', () => {
  it('count only if they are about etcd', async () => {
    for (const line of [
      'Error: unable to connect to a socket: dial tcp 127.0.0.1:50000: connect: connection refused',
      klog('W0302 14:00:09', dialError('dial tcp: lookup localhost: operation was canceled')),
      klog(
        'W0302 14:00:09',
        'grpc: addrConn.createTransport failed to connect to {Addr: "/run/kms.sock"}. Err: connection refused',
      ),
    ]) {
      assert.match(await reportOf(line, healthy), /No fault found/, line);
    }
  });

  it('count only until etcd works again', async () => {
    const at = (clock: string) =>
      reportOn({ 'etcd.log': healthy, 'kube-apiserver.log': klog(`W0302 ${clock}`, refused) });
    assert.match(await at('13:59:01'), /No fault found.*had errors earlier.*When: 03-02 13:59:01/s);
    assert.match(await at('14:03:01'), /▲ A client cannot connect: nothing listens at "localhost:2379"/);
  });

  it('are past if their own log continues, or says that it has recovered', async () => {
    const error = logrus('error', 'etcdserver: request timed out');
    assert.match(await reportOf(error), /✕ A client gets no answer/);
    for (const later of [logrus('info', 'working', '2026-03-02T23:00:00Z'), logrus('info', 'k3s is up and running')]) {
      assert.match(await reportOf(error, later), /no current fault.*had errors earlier.*When: Mar/s);
    }
  });

  it('are found at the end of a long log', async () => {
    const routine = Array<string>(3000).fill(klog('I0302 09:00:00', 'Syncing'));
    assert.match(await reportOf(...routine, klog('W0302 09:00:01', refused)), /nothing listens/);
  });

  it('are quoted if a program ends for a reason of its own', async () => {
    const log = [
      klog('W0302 13:59:01', refused),
      klog('F0302 13:59:14', 'PostStartHook "priorities" failed: not ready'),
    ].join('\n');
    assert.match(
      await reportOn({ 'etcd.log': healthy, 'kube-apiserver.log': log }),
      /✕ kube-apiserver ends with: PostStartHook.*etcd works/s,
    );
    const journal = [
      `k3s[70]: ${logrus('fatal', 'something new')} error="its reason"`,
      'systemd[1]: k3s.service: Main process exited, status=1',
    ];
    assert.match(
      await reportOf(...journal.map(line => `Mar 02 09:00:00 cp-2 ${line}`)),
      /✕ k3s ends with: something new: its reason/,
    );
  });

  const pastes: readonly (readonly [RegExp, ...string[]])[] = [
    [
      /to join, at "cp-1:6443"/,
      logrus('fatal', 'failed to get CA certs at https://cp-1:6443/cacerts: 503 Service Unavailable'),
    ],
    [
      /Probably: The member of this Pod was removed/,
      '\x1b[1m==> Updating member in existing cluster...\x1b[0m',
      'Error: etcdserver: member not found',
    ],
    [/Probably: Talos finds no address/, '10.100.0.5   etcd   Waiting   ?   8m0s ago   Waiting for etcd spec'],
    [
      /its syncs took 3\.2 s/,
      'FSyncControllerDegraded: etcd disk metrics exceeded known tresholds:  fsync duration value: 3.200000',
    ],
    [
      /nothing listens at "127\.0\.0\.1:2379"/,
      "request etcd endpoint 'http://127.0.0.1:2379/version' error, connection refused",
    ],
    [
      /the member "old-1" already has its address/,
      logrus(
        'info',
        'Adding member new-1=https://10.0.0.3:2380 to etcd cluster [b=https://10.0.0.30:2380 old-1=https://10.0.0.3:2380]',
      ),
      logrus('fatal', 'ETCD join failed: etcdserver: unhealthy cluster'),
    ],
    [
      /cannot decrypt "\/registry\/secrets\/a\/one"/,
      klog(
        'E0302 09:00:00',
        'failed to list *core.Secret: unable to transform key "/registry/secrets/a/one": invalid padding',
      ),
    ],
    [
      /certificate expired at/,
      '}. Err: connection error: x509: certificate has expired: current time 2026-03-02T00:00:00Z is after 2026-03-01T00:00:00Z',
    ],
    [/The API server is down/, klog('E0302 09:00:00', 'dial tcp 10.0.0.1:6443: connect: connection refused')],
    [
      /Patroni gets no usable answer(?!.*while it is starting)/s,
      '2026-03-02 09:00:00,123 INFO: waiting on etcd',
      'etcd Version: 3.5.2',
    ],
    [
      /cannot read "\/srv\/etcd\/config".*namei -l/s,
      json('warn', '2026-03-02T09:00:00Z', 'failed to verify flags', {
        error: 'open /srv/etcd/config: permission denied',
      }),
    ],
  ];
  it('name their cause, or say what follows from them', async () => {
    for (const [expected, ...lines] of pastes) {
      assert.match(await reportOf(...lines), new RegExp(`✕ [^\\n]*${expected.source}`, expected.flags));
    }
  });

  const collision = logrus(
    'fatal',
    'Failed to reconcile with temporary etcd: listen tcp 127.0.0.1:2381: bind: address already in use',
  );
  const removal = json('warn', '2026-03-02T09:00:00Z', 'server error', {
    error: 'the member has been permanently removed from the cluster',
  });
  it('are read behind any prefix, and wrapped', async () => {
    const forms = [
      ...[
        'Mar 02 09:00:00 <node> rke2[70]: ',
        'Mar 02 09:00:00 [my host] rke2[xx]: ',
        'Mar 02 09:00:00  rke2: ',
        '> ',
        '17 | node a | ',
      ].map(prefix => (line: string) => prefix + line),
      (line: string) => line.replaceAll(/.{100}/g, '$&\n'),
      (line: string) => line.replaceAll(/.{57}/g, '$&\n'),
      (line: string) => `${line} `.replaceAll(/(.{1,100}) /g, '$1\n'),
    ];
    for (const form of forms) {
      assert.match(
        await reportOf(form(collision)),
        /The temporary etcd.*Do not stop the real member/s,
        form(collision),
      );
      assert.match(await reportOf(form(removal)), /was removed from the cluster/, form(removal));
    }
  });

  it('are not taken for etcd if a client can have written them', async () => {
    const journal = (line: string) => `Mar 02 14:00:00 cp-1 k3s[7]: ${line}`;
    const probe = [healthy, klog('I0302 14:00:01', '"Output" text=<')].map(journal);
    for (const lines of [
      [healthy, `2026/03/02 14:00:01 WARNING: [core] a library quotes ${removal}`],
      [`2026/03/02 14:00:01 WARNING: [core] a library quotes ${removal}`, healthy],
      [healthy, '2026/03/02 14:00:01 WARNING: [core] a library quotes etcdserver: mvcc: database space exceeded'],
      [healthy, klog('E0302 14:00:09', 'webhook "a" denied the request: etcdserver: corrupt cluster')],
      [healthy, 'any line with walpb: crc mismatch'],
      [...probe, journal(`\t${removal}`)],
      [...probe, journal('        panic: walpb: crc mismatch')],
      [...probe, `${' '.repeat(29)}${removal}`],
    ]) {
      assert.match(await reportOf(...lines), /No fault found/, lines.join('\n'));
    }
  });

  it('are quoted without the value that a client tried to write', async () => {
    for (const request of ['{"data":{"db":"madeup"}}', "['etcdctl', 'put', '/k', 'madeup']", "{'value': 'madeup'}"]) {
      assert.match(
        await reportOf(`failed: ${request}: etcdserver: mvcc: database space exceeded`),
        /^(?!.*madeup).*\(hidden\)\S* etcdserver: mvcc/s,
      );
    }
  });

  it('are quoted without any part of a credential', async () => {
    for (const secret of [
      'K10ab12::server:madeup',
      'password=first&madeup',
      'user add root:madeup',
      'Authorization: Basic madeup',
      'password=first,madeup',
      "password='first madeup'",
    ]) {
      assert.match(await reportOf(logrus('fatal', `etcd refuses ${secret} today`)), /^(?!.*madeup).*hidden/s);
    }
  });
});

describe('a support bundle', () => {
  it('has each member once, and its unrelated files in one line', async () => {
    const report = await reportOn({
      'bundle/10.0.0.1/service-logs/etcd.log': healthy,
      'bundle/10.0.0.1/service-logs/etcd.state': [
        'ID       etcd',
        'EVENTS   [Running]: Health check successful (1m ago)',
        '         [Running]: Health check failed: context deadline exceeded (2m ago)',
        '         [Waiting]: Waiting for etcd spec (9m ago)',
      ].join('\n'),
      'bundle/10.0.0.1/resources/time.yaml': 'maxError: 735ms',
      'bundle/10.0.0.1/mounts': 'errors=remount-ro',
      'bundle/10.0.0.1/processes': '4546  S  12  /usr/local/bin/etcd --name=cp-1 --data-dir=/var/lib/etcd',
    });
    assert.match(report, /No fault found.*with a leader: cp-1\..*Health check failed.*· cp-1 ·/s);
    assert.doesNotMatch(report, /time\.yaml|Nothing shows/);
  });

  it('takes no fault of etcd from the log of a different Pod', async () => {
    const fatal = json('fatal', '2026-03-02T14:00:01Z', 'discovery failed', { error: 'walpb: crc mismatch' });
    for (const pod of ['shop_etcd-0_1/etcd', 'kube-system_dns_1/dns']) {
      assert.match(
        await reportOn({ 'pods/kube-system_etcd-cp1_1/etcd/0.log': healthy, [`pods/${pod}/0.log`]: fatal }),
        /No fault found/,
      );
    }
  });

  it('has stalls of earlier days, with their worst lines', async () => {
    const repeated = (count: number, line: (index: string) => string) =>
      Array.from({ length: count }, (_, index) => line(String(index).padStart(2, '0')));
    const report = await reportOf(
      ...repeated(7, minute => json('warn', `2026-03-01T02:${minute}:00Z`, 'slow fdatasync', { took: '3.5s' })),
      ...repeated(60, second =>
        json('warn', `2026-03-02T02:07:${second}Z`, 'apply request took too long', { took: '5s' }),
      ),
      json('warn', '2026-03-02T13:30:00Z', 'apply request took too long', { took: '103ms' }),
      healthy,
    );
    assert.match(
      report,
      /▲ No fault now, but etcd stalled earlier, for up to 5 s.*etcd +~.*took=5s.*took=3\.5s.*When: .*; .*up to 3\.5 s for a sync/s,
    );
    assert.doesNotMatch(report, /103/);
  });

  it('can be a dump of the metrics', async () => {
    const syncs = ['bucket{le="0.002"} 100', 'bucket{le="+Inf"} 100', 'sum 0.13', 'count 100'].map(
      text => `etcd_disk_wal_fsync_duration_seconds_${text}`,
    );
    assert.match(
      await reportOf(...syncs, 'etcd_server_has_leader 1'),
      /Running, with a leader.*A sync takes 1\.3 ms on average/,
    );
    assert.match(await reportOf(...syncs, 'etcd_server_has_leader 0'), /✕ .* has no leader/);
  });

  it('is not green with a forgotten --force-new-cluster', async () => {
    const start = json('info', '2026-03-02T13:00:00Z', 'starting an etcd server', { 'force-new-cluster': true });
    assert.match(
      await reportOf(start, json('info', '2026-03-02T13:00:01Z', 'ready to serve client requests')),
      /▲ etcd has the flag --force-new-cluster/,
    );
  });
});
