import assert from 'node:assert/strict';
import { diagnoseTexts, printDiagnosis } from '#test/support/troubleCases';

const json = (level: string, msg: string, fields: object = {}, indent = 0) =>
  JSON.stringify({ level, ts: '2026-12-26T12:00:00Z', msg, ...fields }, null, indent);
const reportOf = async (...lines: readonly string[]) =>
  printDiagnosis(await diagnoseTexts({ 'Downloads/notes.txt': lines.join('\n') }));

describe('the diagnosis of a few pasted lines', () => {
  it('reads them without their times, and formatted by jq', async () => {
    assert.match(
      await reportOf(
        'embed: rejected connection from "10.0.0.2:1" (error "remote error: tls: bad certificate", ServerName "")',
        'x509: certificate has expired or is not yet valid',
      ),
      /✕ A certificate of etcd has expired/,
    );
    assert.match(
      await reportOf(
        json('fatal', 'conflicting environment variable is shadowed', { 'environment-variable': 'ETCD_NAME' }, 2),
      ),
      /Remove the setting --name/,
    );
  });

  it('reads them with the spaces that a terminal or a chat has added', async () => {
    const health = [1, 2].map(
      host => `http://10.0.0.${host}:2379 is healthy: successfully committed proposal: took = 2ms`,
    );
    const log = [
      '2026-12-26 12:24:57.429245 I | embed: name = etcd1',
      '2026-12-26 12:24:57.782363 C | etcdmain: walpb: crc mismatch',
    ];
    for (const [lines, expected] of [
      [health, /Healthy endpoints: 2 of 2/],
      [log, /snap file of etcd1 is corrupted/],
    ] as const) {
      const clean = await reportOf(...lines);
      assert.match(clean, expected);
      assert.equal(await reportOf(...lines.map(line => line.padEnd(120))), clean);
      assert.equal(await reportOf(...lines.map(line => line.replaceAll(' ', '\u00a0'))), clean);
    }
  });

  it('does not advise replacing what can be the only member', async () => {
    const error = 'write /var/lib/etcd/member/wal/0.wal: input/output error';
    assert.match(
      await reportOf(json('fatal', 'failed to save Raft hard state and entries', { error })),
      /this disk can have the only data/,
    );
  });

  it('knows how etcd ends, even without its fatal line', async () => {
    assert.match(
      await reportOf(
        json('error', 'creating peer listener failed', {
          error: 'listen tcp 10.0.0.1:2380: bind: cannot assign requested address',
        }),
      ),
      /✕ etcd no longer has the address "10\.0\.0\.1"/,
    );
    assert.match(
      await reportOf('Oct 14 15:56:55 n1 etcd[2]: panic: detected disallowed v2 WAL for stage'),
      /✕ n1 cannot start: .* v2 API/,
    );
    assert.match(
      await reportOf('Oct 14 15:56:55 n1 etcd[2]: panic: something new'),
      /✕ n1 ends with an error that etcdscope does not recognize/,
    );
  });

  it('prints placeholders for what they do not say, and no guesses', async () => {
    const report = await reportOf(
      json('warn', 'server error', { error: 'the member has been permanently removed from the cluster' }),
    );
    assert.match(
      report,
      /DATA_DIRECTORY.*=URL_OF_A_HEALTHY_MEMBER \S+etcdctl member add MEMBER_NAME --learner --peer-urls=PEER_URL.*=the list that/s,
    );
    assert.doesNotMatch(report, /127\.0\.0\.1\S+ etcdctl member|\/var\/lib\/etcd\b|undefined|On Downloads/);
  });

  it('replaces a member that has heard from a leader, instead of restoring a backup', async () => {
    const report = await reportOf(
      'panic: tocommit(9) is out of range [lastIndex(0)]. Was the raft log corrupted, truncated, or lost?',
    );
    assert.deepEqual([/member remove/.test(report), /restore-plan/.test(report)], [true, false]);
  });

  it('says which certificate is refused, and does not restart k3s for a name that it lacks', async () => {
    const rejected = (remote: string, error: string) =>
      `Jul 02 12:00:27 n1 k3s[9]: ${json('warn', 'rejected connection', { 'remote-addr': remote, error })}`;
    const report = await reportOf(
      rejected('10.0.0.3:1', 'tls: "10.0.0.3" does not match any of DNSNames ["localhost"]'),
    );
    assert.deepEqual([/✕ The peer certificate does not name/.test(report), /systemctl/.test(report)], [true, false]);
    assert.match(
      await reportOf(rejected('[::1]:1', 'x509: certificate specifies an incompatible key usage')),
      /No fault found.*only its HTTP gateway fails/s,
    );
  });

  it('does not blame the file for any panic of its library, and reads the kernel in any form', async () => {
    const panic = (text: string) =>
      reportOf(json('info', 'opened backend db'), `panic: ${text}`, 'go.etcd.io/bbolt._assert(...)');
    assert.match(await panic('index out of range'), /does not recognize.*code for the database/s);
    assert.match(await panic('assertion failed: tx closed'), /does not recognize/);
    assert.match(
      await reportOf('[ 912.5] Out of memory: Killed process 70 (etcd) total-vm:1kB'),
      /✕ Something outside of etcd kills/,
    );
  });

  it('names the members that do not vote', async () => {
    const requests = ['b2', 'c3'].map(peer =>
      json('info', `a1 [logterm: 2, index: 9] sent MsgVote request to ${peer} at term 3`),
    );
    const report = await reportOf(
      json('info', 'a1 is starting a new election at term 2'),
      ...requests,
      json('info', 'a1 received MsgVoteResp rejection from b2 at term 3'),
    );
    assert.match(report, /✕ etcd has no leader: it gets no votes from "c3"/);
  });

  it('suspects a lost quorum if a member without a leader cannot reach its only peer', async () => {
    const report = await reportOf(
      json('warn', 'failed to publish local member to cluster through raft'),
      json('warn', 'prober detected unhealthy status', {
        'remote-peer-id': 'ab12',
        error: 'dial tcp 10.0.0.2:2380: connect: no route to host',
      }),
    );
    assert.match(report, /✕ Probably: Quorum is lost\. Down: 10\.0\.0\.2/);
  });
});
