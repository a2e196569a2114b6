import assert from 'node:assert/strict';
import { askGoneMachine, type MachineAnswer } from '#core/repair/goneMachines';
import { askPort, askSsh } from '#sources/nodes/askMachine';
import { freePorts } from '#test/support/etcd/index';
import { orSkip } from '#test/support/reach/debianPrograms';
import { startSshServer } from '#test/support/reach/sshServer';

const { signal } = new AbortController();

describe('a machine that is declared gone', () => {
  it('answers if a real sshd refuses the user, has a different key, or is stopped @slow', async function () {
    const ssh = await orSkip(this, startSshServer());
    try {
      for (const host of ['node', 'stranger', 'changed', 'asking', 'closed']) {
        assert.equal(await askSsh(host, { environment: ssh.environment }, signal), 'answers', host);
      }
      assert.equal(await askSsh('node', { environment: { PATH: '' } }, signal), 'notAsked');
    } finally {
      await ssh.stop();
    }
  });

  it('answers if it refuses a connection, and was not asked if its name is unknown', async () => {
    const [port = 0] = await freePorts(1);
    assert.equal(await askPort('127.0.0.1', port, signal), 'answers');
    assert.equal(await askPort('127.0.0.1', 99_999, signal), 'notAsked');
    assert.equal(await askPort('gone.invalid', port, signal), 'notAsked');
  });

  it('is silent at its peer URL only if this machine reaches that of a survivor', async () => {
    const peer = (name: string) => ({ name, peerUrl: `https://${name}:2380` });
    const ask = (ssh: MachineAnswer, gone: MachineAnswer, survivor: MachineAnswer) => {
      const questions = { askSsh: async () => ssh, askPort: async (host: string) => (host === 'b' ? gone : survivor) };
      return askGoneMachine(peer('b'), ['b'], [peer('a')], questions, signal);
    };
    assert.equal(await ask('notAsked', 'silent', 'answers'), 'silent');
    assert.equal(await ask('notAsked', 'silent', 'silent'), 'notAsked');
    assert.equal(await ask('silent', 'notAsked', 'notAsked'), 'silent');
    assert.equal(await ask('silent', 'answers', 'silent'), 'answers');
  });
});
