/** How a connection follows its cluster through an outage. What the tree shows then: test/e2e/outage.test.ts. */
import assert from 'node:assert/strict';
import type { EtcdscopeError } from '#core/base/errors';
import type { ConnectionConfiguration } from '#core/connections/connectionConfiguration';
import { openEtcd } from '#core/etcd/openEtcd';
import { createOpenConnection } from '#sources/openConnection';
import { type RunningEtcd, withEtcd } from '#test/support/etcd/index';
import { assertSome, eventually } from '#test/support/eventually';
import type { Connection } from '#vscode/shared/connections/connection';
import { ConnectionManager } from '#vscode/shared/connections/connectionManager';

const id = 'a';

/** A manager for one connection, with a user who counts the questions and knows the password once. */
function connectTo(endpoints: readonly string[], more: Partial<ConnectionConfiguration> = {}) {
  const questions: string[] = [];
  const states: string[] = [];
  const open = createOpenConnection({
    openEtcd,
    secrets: { get: async () => undefined, remember: () => undefined },
    askSecret: async (_, { kind }) => {
      questions.push(kind);
      return 'secret';
    },
    maySendPassword: async () => true,
    onSecretProved: () => undefined,
    callTimeoutSeconds: () => 5,
  });
  const manager = new ConnectionManager(open, { info: () => undefined, error: () => undefined });
  manager.onDidChangeState(({ state }) => states.push(state.kind));
  manager.setConfigurations([{ id, name: 'A', endpoints, ...more }]);
  return { manager, questions, states };
}

/** Returns the connection once it is as expected. Like the views, it checks only when the manager reports a change. */
async function connectionOnce(
  manager: ConnectionManager,
  what: string,
  isExpected: (connection: Connection) => boolean,
): Promise<Connection> {
  const reported = [manager.find(id)];
  const note = () => void reported.push(manager.find(id));
  const subscriptions = [manager.onDidChangeCondition(note), manager.onDidChangeState(note)];
  try {
    return await eventually(what, () =>
      assertSome(
        reported.filter(each => each !== undefined),
        isExpected,
      ),
    );
  } finally {
    for (const subscription of subscriptions) {
      subscription.dispose();
    }
  }
}

const kill = (etcd: RunningEtcd, ...members: readonly number[]) =>
  Promise.all(members.map(index => etcd.members[index]?.kill()));

/** Together, because one member alone does not become healthy. */
const restart = (etcd: RunningEtcd, ...members: readonly number[]) =>
  Promise.all(members.map(index => etcd.members[index]?.restart()));

function outageOf({ condition }: Connection): Pick<EtcdscopeError, 'code' | 'facts'> | undefined {
  return condition?.outage && { code: condition.outage.code, facts: condition.outage.facts };
}

describe('a connection that is followed', function () {
  this.timeout(90_000);

  it('reports a lost quorum with the members that are missing, and its return @slow', () =>
    withEtcd({ members: 3 }, async ({ etcd }) => {
      const { manager, states } = connectTo(etcd.endpoints);
      try {
        await manager.connect(id);
        const following = manager.follow(id);
        await kill(etcd, 2);
        const degraded = await connectionOnce(
          manager,
          'an unreachable member',
          ({ condition }) => condition?.unreachable.length === 1,
        );
        assert.deepEqual([degraded.condition?.unreachable, outageOf(degraded)], [['member3'], undefined]);
        await kill(etcd, 1);
        const lost = await connectionOnce(manager, 'the outage', ({ condition }) => condition?.outage !== undefined);
        assert.deepEqual(outageOf(lost), {
          code: 'cluster.noLeader',
          facts: {
            connectionId: id,
            endpoint: etcd.endpoints[0],
            isQuorumLost: true,
            reachable: 1,
            voters: 3,
            unreachable: 'member2, member3',
          },
        });
        await restart(etcd, 1, 2);
        const back = await connectionOnce(
          manager,
          'the end of the outage',
          ({ condition }) => condition?.outage === undefined,
        );
        assert.equal(back.state.kind, 'connected');
        assert.deepEqual(states, ['connecting', 'connected'], 'it was connected all the time');
        following.dispose();
      } finally {
        manager.dispose();
      }
    }));

  it('connects without a quorum, and says at once that there is none @slow', () =>
    withEtcd({ members: 3 }, async ({ etcd }) => {
      await kill(etcd, 0, 2);
      const { manager } = connectTo(etcd.endpoints);
      try {
        await manager.connect(id);
        await manager.check(id);
        assert.equal(manager.find(id)?.condition?.outage?.facts.unreachable, 'member1, member3');
      } finally {
        manager.dispose();
      }
    }));

  it('asks members beyond its own endpoints only to name those that are missing @slow', () =>
    withEtcd({ members: 3 }, async ({ etcd }) => {
      const { manager } = connectTo(etcd.endpoints.slice(0, 1));
      try {
        await manager.connect(id);
        await kill(etcd, 2);
        await manager.check(id);
        assert.deepEqual(manager.find(id)?.condition, { unreachable: [] });
        await kill(etcd, 1);
        await manager.check(id);
        assert.equal(manager.find(id)?.condition?.outage?.facts.unreachable, 'member2, member3');
      } finally {
        manager.dispose();
      }
    }));

  it('connects by itself once its member is back, without a sign of the attempts before', () =>
    withEtcd({}, async ({ etcd }) => {
      await kill(etcd, 0);
      const { manager, states } = connectTo(etcd.endpoints);
      try {
        await assert.rejects(manager.connect(id));
        const following = manager.follow(id);
        await manager.check(id);
        assert.equal(manager.find(id)?.state.kind, 'failed');
        await restart(etcd, 0);
        await connectionOnce(manager, 'the connection', ({ state }) => state.kind === 'connected');
        assert.deepEqual(states, ['connecting', 'failed', 'connected']);
        following.dispose();
        await manager.disconnect(id);
        await manager.check(id);
        assert.equal(manager.find(id)?.state.kind, 'disconnected', 'what the user ended stays ended');
      } finally {
        manager.dispose();
      }
    }));

  it('can be connected after an attempt of its own was given up', () =>
    withEtcd({}, async ({ etcd }) => {
      await kill(etcd, 0);
      const { manager } = connectTo(etcd.endpoints);
      try {
        await assert.rejects(manager.connect(id));
        manager.follow(id).dispose();
        await restart(etcd, 0);
        await manager.connect(id);
        assert.equal(manager.find(id)?.state.kind, 'connected');
      } finally {
        manager.dispose();
      }
    }));

  it('asks for no password on its own', () =>
    withEtcd({ auth: { rootPassword: 'secret' } }, async ({ etcd }) => {
      await kill(etcd, 0);
      const { manager, questions, states } = connectTo(etcd.endpoints, { username: 'root' });
      try {
        await assert.rejects(manager.connect(id));
        assert.deepEqual(questions, ['password']);
        await restart(etcd, 0);
        await manager.check(id);
        assert.deepEqual([questions.length, states.at(-1)], [1, 'disconnected']);
        // A user who connects joins whatever is under way, and is asked.
        await manager.connect(id);
        assert.deepEqual([questions.length, states.at(-1)], [2, 'connected']);
      } finally {
        manager.dispose();
      }
    }));
});
