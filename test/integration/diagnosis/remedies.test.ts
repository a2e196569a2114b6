import assert from 'node:assert/strict';
import { ended, runCommandLine, startCommandLine } from '#test/support/commandLine';
import { freePorts } from '#test/support/etcd/index';
import { type ServiceNode, type ServiceNodes, startServiceNodes } from '#test/support/etcd/serviceNodes';
import { eventually } from '#test/support/eventually';
import { skip } from '#test/support/skip';

describe('the commands of a diagnosis, run as they are printed @newEtcd', function () {
  this.timeout(180_000);
  let cluster: ServiceNodes | undefined;

  before(function () {
    if (process.platform !== 'linux') {
      skip(this, 'the commands are for Linux');
    }
  });
  afterEach(() => cluster?.stop());

  async function start(count: number, flags?: Record<string, string>) {
    cluster = await startServiceNodes(count, flags);
    return cluster;
  }

  async function causes(): Promise<readonly { id: string; members: string[]; commands: string[] }[]> {
    return JSON.parse((await runCommandLine(['diagnose', cluster?.folder ?? '', '-o', 'json'])).stdout).causes;
  }

  /**
   * Checks the cause, runs its commands, and waits until the cluster is healthy and the diagnosis says so. Returns the
   * commands.
   */
  async function cure(id: string, node: ServiceNode, count: number, members = [node.name]): Promise<string> {
    const found = await causes();
    assert.deepEqual(
      found.map(cause => [cause.id, cause.members]),
      [[id, members]],
    );
    const commands = found[0]?.commands.join('\n') ?? '';
    await node.shell(commands);
    await cluster?.untilHealthy(count);
    await node.shell('etcdctl put /other value; rm -f "$NODE/alarms.txt"');
    // etcd writes its database up to 100 ms after it has answered.
    await eventually('the all-clear', async () => assert.deepEqual(await causes(), []));
    return commands;
  }

  const idOf = (node: ServiceNode) => `"$(etcdctl member list | grep -F ${node.peerUrl} | cut -d, -f1)"`;
  /** etcd changes its members only after they have been connected for five seconds. */
  const change = (node: ServiceNode, command: string) =>
    eventually(command, () => node.shell(`etcdctl ${command}`).then(Boolean, () => false));

  it('bring back a member that was removed @slow', async () => {
    const [first, , third] = (await start(3)).nodes;
    await third.shell('systemctl stop etcd');
    await change(first, `member remove ${idOf(third)}`);
    await third.shell('systemctl start etcd');
    await third.untilLogged(/permanently removed/);
    await cure('member-removed', third, 3);
  });

  it('replace a member whose data is gone @slow', async () => {
    const [, second] = (await start(3)).nodes;
    await second.shell('systemctl stop etcd; rm -r "$NODE/data"; systemctl start etcd');
    await second.untilLogged(/already been bootstrapped/);
    const commands = await cure('already-bootstrapped', second, 3);
    const members = await second.shell('etcdctl member list');
    await assert.rejects(second.shell(commands), 'the commands leave a healthy member alone');
    assert.equal(await second.shell('etcdctl member list'), members);
  });

  it('add a member that joins without having been added @slow', async () => {
    const [, , third] = (await start(2)).nodes;
    await third.configure({ 'initial-cluster-state': 'existing' });
    await third.shell('systemctl start etcd');
    await third.untilLogged(/member count is unequal/);
    await cure('member-list-differs', third, 3);
  });

  it('are not offered for a single member that has started without its data, which is no all-clear @slow', async () => {
    const { nodes, folder } = await start(1);
    await nodes[0].shell('systemctl stop etcd; rm -r "$NODE/data"; systemctl start etcd');
    await eventually('a write', () => nodes[0].shell('etcdctl put /a b').then(Boolean, () => false));
    assert.match(
      (await runCommandLine(['diagnose', folder])).stdout,
      /✕ Probably: m1 has started a new, empty cluster/,
    );
  });

  it('promote a learner @slow', async () => {
    const [first, second] = (await start(1)).nodes;
    await change(first, `member add m2 --learner --peer-urls=${second.peerUrl}`);
    await second.configure({ 'initial-cluster-state': 'existing' });
    await second.shell('systemctl start etcd');
    await second.untilLogged(/ready to serve client requests/);
    await cure('learner-not-promoted', second, 2);
  });

  it('correct a peer URL in the member list @slow', async () => {
    const [first] = (await start(1)).nodes;
    const url = `http://127.0.0.1:${await freePorts(1)}`;
    await first.configure({
      'listen-peer-urls': url,
      'initial-advertise-peer-urls': url,
      'initial-cluster': `m1=${url}`,
    });
    await first.shell('systemctl restart etcd');
    await cluster?.untilHealthy(1);
    await cure('address-changed', first, 1);
  });

  it('remove a flag that etcd does not know', async () => {
    const [first] = (await start(1)).nodes;
    await first.configure({ 'no-such-flag': 'true' });
    await first.shell('systemctl restart etcd');
    await first.untilLogged(/flag provided but not defined/);
    await cure('unknown-flag', first, 1);
  });

  it('free a database that has reached its quota @slow', async () => {
    const [first] = (await start(1, { 'quota-backend-bytes': String(4 * 1024 * 1024) })).nodes;
    await first.shell('while head -c 200000 /dev/zero | etcdctl put /large; do :; done');
    // Since 3.6, etcd does not log the alarm.
    await first.shell('etcdctl alarm list > "$NODE/alarms.txt"');
    await cure('quota-exceeded', first, 1, []);
  });

  it('have counterparts that add a member and change its peer URL @slow', async () => {
    const [first, second] = (await start(1)).nodes;
    const options = [`--endpoints=${first.clientUrl}`, '--yes'];
    const adding = startCommandLine(['member', 'add', 'm2', `--peer-urls=${second.peerUrl}`, ...options]);
    let printed = '';
    adding.stderr.on('data', text => (printed += text));
    const result = ended(adding);
    await eventually('the settings of the new member', () => assert.match(printed, /--initial-cluster-state=existing/));
    await second.configure({ 'initial-cluster-state': 'existing' });
    await second.shell('systemctl start etcd');
    assert.match((await result).stdout, /Done\./);
    assert.equal(printed.match(/--initial-cluster-state=existing/g)?.length, 1);
    const moved = second.peerUrl.replace('127.0.0.1', 'localhost');
    await runCommandLine(['member', 'update', 'm2', `--peer-urls=${moved}`, ...options]);
    assert.ok((await first.shell('etcdctl member list')).includes(`m2, ${moved}, ${second.clientUrl}, false`));
  });
});
