/**
 * Lets one gRPC method fail at a time, for every capability and every method that it calls. No guard may open because
 * of that, and an answer must stay the same, fail with a clear error, or say in its headline what is missing.
 */

import assert from 'node:assert/strict';
import { capabilities, capabilityNames } from '#capabilities/index';
import { openEtcd } from '#core/etcd/openEtcd';
import {
  type Disturbance,
  type DisturbedCluster,
  type ObservedRun,
  startDisturbedCluster,
} from '#test/support/disturbedCluster';
import { grantLease } from '#test/support/etcd/grantLease';
import { putStoredKeys } from '#test/support/kubernetesA';
import { listReadingCommands } from '#test/support/readingCommands';

const lease = 'abc';

interface Change {
  readonly line: string;
  /** The method that makes the change. */
  readonly writes: string;
  /** Commands of etcdctl that take the change back. Without them, it is only tried while `writes` fails. */
  readonly undo?: readonly string[];
}

const changes: readonly Change[] = [
  { line: 'put /app/config new', writes: 'KV/Txn', undo: ['put /app/config on'] },
  { line: 'delete /app/config', writes: 'KV/Txn', undo: ['put /app/config on'] },
  { line: 'import old.jsonl', writes: 'KV/Txn', undo: ['put /app/config on'] },
  { line: 'copy /app/config /app/copy', writes: 'KV/Txn', undo: ['del /app/copy'] },
  { line: 'move /app/config /app/moved', writes: 'KV/Txn', undo: ['del /app/moved', 'put /app/config on'] },
  { line: 'replace on up --prefix /app/config', writes: 'KV/Txn', undo: ['put /app/config on'] },
  { line: 'apply plan.jsonl', writes: 'KV/Txn', undo: ['del /app/planned'] },
  { line: 'revert 3', writes: 'KV/Txn', undo: ['put /app/first b'] },
  { line: 'restore /app/config --from backup.db', writes: 'KV/Txn', undo: ['put /app/config on'] },
  {
    line: 'restore cm/ssa -n shop --from backup.db --wait 0',
    writes: 'KV/Txn',
    undo: ['del /registry/configmaps/shop/ssa'],
  },
  { line: 'lease grant 600', writes: 'Lease/LeaseGrant' },
  { line: `lease renew ${lease}`, writes: 'Lease/LeaseKeepAlive' },
  { line: `lease revoke ${lease}`, writes: 'Lease/LeaseRevoke' },
  { line: 'compact 100', writes: 'KV/Compact' },
  { line: 'free-space', writes: 'Maintenance/Defragment' },
  { line: 'defragment member2', writes: 'Maintenance/Defragment', undo: [] },
  { line: 'move-leader', writes: 'Maintenance/MoveLeader' },
  { line: 'disarm', writes: 'Maintenance/Alarm' },
  { line: 'member add member5 --peer-urls http://127.0.0.1:1', writes: 'Cluster/MemberAdd' },
  { line: 'member update member3 --peer-urls http://127.0.0.1:1', writes: 'Cluster/MemberUpdate' },
  { line: 'member remove member4', writes: 'Cluster/MemberRemove' },
  { line: 'member promote member4', writes: 'Cluster/MemberPromote' },
  { line: 'access add-user bob', writes: 'Auth/UserAdd', undo: ['user delete bob'] },
  { line: 'access password alice', writes: 'Auth/UserChangePassword', undo: [] },
  {
    line: 'access grant reader /b --permission read',
    writes: 'Auth/RoleGrantPermission',
    undo: ['role revoke-permission reader /b'],
  },
  {
    line: 'access revoke reader /app/ --prefix',
    writes: 'Auth/RoleRevokePermission',
    undo: ['role grant-permission reader read /app/ --prefix'],
  },
  { line: 'access grant-role alice root', writes: 'Auth/UserGrantRole', undo: ['user revoke-role alice root'] },
  { line: 'access revoke-role alice reader', writes: 'Auth/UserRevokeRole', undo: ['user grant-role alice reader'] },
  { line: 'access delete-user alice', writes: 'Auth/UserDelete' },
  { line: 'access delete-role reader', writes: 'Auth/RoleDelete' },
  { line: 'access enable', writes: 'Auth/AuthEnable' },
];

/** Returns the ways in which the calls of a run are disturbed. */
function listDisturbances({ calls }: ObservedRun): readonly Disturbance[] {
  return [...new Set(calls)].flatMap((method): Disturbance[] => {
    const count = calls.filter(each => each === method).length;
    // The first calls are those of connecting, whose failure ends a command before it has asked anything.
    const later = [...new Set([1, count - 1])].filter(after => after > 0 && after < count);
    return [
      { method, failure: 'denied' },
      ...[0, ...later].map((after): Disturbance => ({ method, failure: 'timeout', after })),
    ];
  });
}

const describeRun = (line: string, { method, failure, after = 0 }: Disturbance) =>
  `${line}, with ${failure} for ${method} after ${after} calls`;

/** Times, sizes, digests and the names of runs differ between two runs of the same command. */
function withoutMeasurements(line: string): string {
  return line
    .replaceAll(
      /\b\d\d:\d\d(:\d\d)?\b|[\d.,]+ ?(ms|s|min|seconds?|minutes?|hours?|B|KiB|MiB)\b|[\da-f]{12,}|\d{8}-\d{6}/g,
      '#',
    )
    .replaceAll(/\s+/g, ' ')
    .trim();
}

/** These commands mostly print measurements. Their statements are the lines that match. */
const statementPatterns: Readonly<Record<string, RegExp>> = {
  health: /^ +[▲✕] (?!.*(\d ?m?s\b|[Ss]low|[Ll]eader chang)).*/gm,
  members: /^[✓▲✕•] .*|^ +member\d/gm,
  load: /^ +member\d/gm,
  diagnose: /^[✓▲✕•] .*/gm,
  // Without the keys, it has only a bound for the size afterwards, and says so.
  'free-space': /^[✓▲✕•] .*|(Compact|Defragment) \w+/gm,
};

function listStatements(line: string, { stdout }: ObservedRun): readonly string[] {
  const pattern = statementPatterns[line.split(' ')[0] ?? ''];
  return (pattern ? (stdout.match(pattern) ?? []) : stdout.split('\n')).map(withoutMeasurements);
}

/**
 * Returns the sentences of the headlines with their details and notices, and those of the error stream. Of a plan,
 * everything counts, because all of it is the question that a person answers.
 */
function listHeadlineSentences({ stdout, stderr }: ObservedRun): readonly string[] {
  const isPlan = stderr.includes('To make this change');
  const headlines = isPlan ? [stdout] : (stdout.match(/^[✓▲✕•] .*(\n {2}.*)?/gm) ?? []);
  return [...headlines, stderr].flatMap(text => text.split(/\n|(?<=\.) /)).map(withoutMeasurements);
}

const admission =
  /not checked|could not|cannot be reached|unknown|not (searched|reachable)|(does|did) not answer|reachable|cut off|no quorum|quorum is lost|reads fail|timed out|can be missing|not everything/i;

/**
 * A denial is an answer: a user who may read only an application's keys gets it for those of Kubernetes on every run.
 * So these say in a row, and not in their headlines, that a time is "unknown" and a backup "probably" of this cluster.
 */
function isHedgedInRow(line: string, { method, failure }: Disturbance): boolean {
  return /^(history|snapshot check) /.test(line) && method === 'KV/Txn' && failure === 'denied';
}

function isClearError({ code, stdout, stderr }: ObservedRun): boolean {
  return (
    code === 2 && (stderr.trim() !== '' || /^✕ /m.test(stdout)) && !/internal error|There is no member/.test(stderr)
  );
}

describe('a gRPC method that fails @slow', function () {
  this.timeout(1_800_000);
  let cluster: DisturbedCluster;
  let reads: readonly string[];
  const etcdctl = (line: string) => cluster.etcd.etcdctl(line.split(' '));

  before(async () => {
    cluster = await startDisturbedCluster();
    await etcdctl('put /app/first a');
    await etcdctl('put /app/first b');
    const store = await openEtcd({ endpoints: cluster.etcd.endpoints });
    await putStoredKeys(store).finally(() => store.close());
    await grantLease(cluster.etcd.endpoints, BigInt(`0x${lease}`));
    await etcdctl('put /app/config off');
    await etcdctl(`put /app/lock/${lease} holder --lease ${lease}`);
    await cluster.run('snapshot save backup.db');
    await cluster.run('export /app/config --out old.jsonl');
    for (const line of [
      'put /app/config on',
      'del /registry/configmaps/shop/ssa',
      'user add alice:word',
      'user add root:word',
      'user grant-role root root',
      'role add reader',
      'role grant-permission reader read /app/ --prefix',
      'user grant-role alice reader',
    ]) {
      await etcdctl(line);
    }
    await cluster.run('put /app/planned on --save-plan plan.jsonl');
    await cluster.etcd.addLearner();
    const named = `--endpoints ${cluster.endpoints[0]}`;
    const added: Readonly<Record<string, string>> = { load: ' --seconds 1', 'snapshot save today.db': ' --overwrite' };
    reads = [
      ...(await listReadingCommands()).map(line => line + (added[line] ?? '')),
      'diagnose',
      'get pods -A',
      'history /app/config',
      `snapshot check backup.db --max-age 99999h ${named}`,
      `snapshot restore-plan backup.db --system kubeadm ${named}`,
    ];
  });
  afterEach(() => cluster.writeSettings([]));
  after(() => cluster?.stop());

  it('is tried with every capability that can call a cluster', async () => {
    const lines = [...reads, ...changes.map(({ line }) => line)];
    const untried = capabilityNames.filter(name => !lines.some(line => `${line} `.startsWith(`${name} `)));
    // A repair requires nodes, and is tried in test/nodes. An edit requires an editor. The others read only files.
    assert.deepEqual(untried.toSorted(), ['edit', 'repair', 'snapshot rebuild', 'snapshot status', 'wal']);
    for (const { line } of changes) {
      const name = capabilityNames.find(each => `${line} `.startsWith(`${each} `));
      assert.equal(name && (await capabilities[name]()).effect, 'changes');
    }
  });

  it('leaves an answer or a plan as it is, or is named in an error or in the headline', async () => {
    const faults: string[] = [];
    let runs = 0;
    for (const line of [...reads, ...changes.map(({ line }) => `${line} --dry-run`)]) {
      const undisturbed = await cluster.run(line);
      for (const disturbance of listDisturbances(undisturbed)) {
        runs++;
        const disturbed = await cluster.run(`${line} --command-timeout 2s`, disturbance);
        const lost = await findLostStatements(line, undisturbed, disturbed);
        if (lost.length > 0 && !isHedgedInRow(line, disturbance)) {
          faults.push(`${describeRun(line, disturbance)}: lost "${lost[0]}"`);
        }
      }
    }
    assert.deepEqual(faults, [], `${faults.length} of ${runs} runs:\n${faults.join('\n')}`);
  });

  /** Returns what a disturbed run no longer states, although it does not admit to anything. */
  async function findLostStatements(line: string, undisturbed: ObservedRun, disturbed: ObservedRun) {
    const usual = listHeadlineSentences(undisturbed);
    const isAdmitted = listHeadlineSentences(disturbed).some(each => !usual.includes(each) && admission.test(each));
    const turnsGreen = /^✓/m.test(disturbed.stdout) && !/^✓/m.test(undisturbed.stdout);
    if (isClearError(disturbed) || (isAdmitted && !turnsGreen)) {
      return [];
    }
    const stated = listStatements(line, disturbed);
    const lost = listStatements(line, undisturbed).filter(each => !stated.includes(each));
    if (lost.length === 0) {
      // A stream has no statements if nothing happens, but it must not end well without an answer.
      const wasAnswered = !/Reconnecting/.test(disturbed.stderr) || /has reconnected/.test(disturbed.stderr);
      return wasAnswered || disturbed.code !== 0 ? [] : ['the events of the watch'];
    }
    // The cluster itself can have changed, for example by an election.
    const current = listStatements(line, await cluster.run(line));
    return lost.filter(each => current.includes(each));
  }

  it('lets no change through to a cluster that is read-only or production', async () => {
    const readRevision = async () => JSON.parse(await etcdctl('get / -w json')).header.revision;
    const revision = await readRevision();
    const faults: string[] = [];
    let runs = 0;
    for (const mark of ['readOnly', 'production']) {
      await cluster.writeSettings([{ name: 'marked', endpoints: cluster.endpoints.slice(1, 2), [mark]: true }]);
      for (const { line, writes } of changes) {
        const command = `${line} --yes --command-timeout 2s`;
        const disturbances = listDisturbances(await cluster.run(command));
        for (const disturbance of disturbances.filter(
          ({ method, after }) => method === 'Cluster/MemberList' || !after,
        )) {
          runs++;
          const { calls, stdout } = await cluster.run(command, disturbance);
          // Transactions and alarms are also read, so their calls alone do not show a change.
          const isAlsoRead = writes === 'KV/Txn' || writes === 'Maintenance/Alarm';
          if (isAlsoRead ? /^✓/m.test(stdout) : calls.includes(writes)) {
            faults.push(`${mark}: ${describeRun(line, disturbance)}`);
          }
        }
      }
    }
    assert.deepEqual(faults, [], `${faults.length} of ${runs} runs:\n${faults.join('\n')}`);
    assert.equal(await readRevision(), revision);
  });

  it('never ends a change well that was not made', async () => {
    const faults: string[] = [];
    for (const { line, writes, undo } of changes) {
      const command = `${line} --yes --command-timeout 2s`;
      const refused = await cluster.run(command, { method: writes, failure: 'denied' });
      // There is no alarm to disarm.
      if (refused.code === 0 && line !== 'disarm') {
        faults.push(describeRun(line, { method: writes, failure: 'denied' }));
      }
      if (!undo) {
        continue;
      }
      const readState = async () =>
        Promise.all(
          [
            'get /app/ --prefix',
            'get /registry/configmaps/shop/ssa --keys-only',
            'user list',
            'user get alice',
            'role get reader',
          ].map(etcdctl),
        ).then(String);
      const before = await readState();
      const takeBack = async (state: string) => (state === before ? undefined : Promise.all(undo.map(etcdctl)));
      const undisturbed = await cluster.run(command);
      assert.equal(undisturbed.code, 0, `${line}: ${undisturbed.stderr}`);
      const changed = await readState();
      await takeBack(changed);
      for (const disturbance of listDisturbances(undisturbed)) {
        const { code, calls } = await cluster.run(command, disturbance);
        const state = await readState();
        if (code === 0 && !(state === changed && calls.includes(writes))) {
          faults.push(describeRun(line, disturbance));
        }
        await takeBack(state);
      }
    }
    assert.deepEqual(faults, []);
  });
});
