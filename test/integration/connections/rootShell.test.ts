import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { openRootShell } from '#sources/tunnels/rootShell';
import type { SudoPasswords, SudoQuestion } from '#sources/tunnels/sudoPasswords';
import { rejectsWith } from '#test/support/etcd/rejectsWith';
import { eventually } from '#test/support/eventually';
import { orSkip } from '#test/support/reach/debianPrograms';
import { placeSudoLookalike, type SshServer, startSshServer } from '#test/support/reach/sshServer';

const password = 'echo leaked';

/** Prints the prompt as sudo does. */
const prompt = 'printf %s "$4" | sed s/%U/root/ >&2';

describe('the password for sudo', () => {
  let sshd: SshServer;
  let readAttempts: () => Promise<string[]>;
  let questions: SudoQuestion[];
  let lines: string[];

  before(async function () {
    sshd = await orSkip(this, startSshServer());
  });
  beforeEach(async () => {
    readAttempts = await placeSudoLookalike(sshd, password);
    questions = [];
    lines = [];
  });
  afterEach(async () => {
    assert.doesNotMatch(lines.join(), /leaked/);
    await eventually('ssh to end', () => assert.deepEqual(sshd.clients(), []));
  });
  after(() => sshd?.stop());

  const answering = (answers: readonly string[], accepted = new Map<string, string>()): SudoPasswords => ({
    ask: async question => answers[questions.push(question) - 1],
    accepted,
    refusals: new Map(),
  });
  const known = () => answering([], new Map([['node', password]]));
  const placeSudo = (script: string) => writeFile(join(sshd.home, 'bin/sudo'), `#!/bin/sh\n${script}\n`);

  /** Returns the refusal, or else the output of the script. */
  async function run(host: string, sudo: SudoPasswords, script = 'printf ran', signal = new AbortController().signal) {
    const programs = { environment: sshd.environment, sudo, log: (line: string) => lines.push(line) };
    const { shell, refusal } = await openRootShell(host, { programs, signal });
    const output = await shell.read(script);
    return refusal ?? output;
  }

  it('is asked for once for each host, and one question at a time', async () => {
    let isAsking = false;
    const ask: SudoPasswords['ask'] = async question => {
      assert.ok(!isAsking);
      isAsking = true;
      questions.push(question);
      await eventually('the other sessions', () => assert.ok(questions.length > 1 || sshd.clients().length >= 4));
      isAsking = false;
      return password;
    };
    const sudo = { ...answering([]), ask };
    const hosts = ['node', 'operator@node', 'node', 'operator@node'];
    assert.deepEqual(await Promise.all(hosts.map(host => run(host, sudo))), ['ran', 'ran', 'ran', 'ran']);
    assert.deepEqual(questions.map(({ host }) => host).sort(), ['node', 'operator@node']);
  });

  it('is tried once if it is wrong or outdated, however many steps wait for it', async () => {
    const sudo = answering(['wrong', password], new Map([['node', 'outdated']]));
    assert.deepEqual(await Promise.all([1, 2, 3].map(() => run('node', sudo))), Array(3).fill('wrongPassword'));
    assert.deepEqual(await readAttempts(), ['outdated', 'wrong']);
    assert.deepEqual(questions, [{ host: 'node', wasRefused: true }]);
  });

  it('is not tried again if the user repeats the wrong one', async () => {
    assert.equal(await run('node', answering(['wrong', 'wrong'])), 'wrongPassword');
    assert.deepEqual(await readAttempts(), ['wrong']);
  });

  it('is not asked for again after a refusal, and not sent with a line break', async () => {
    const sudo = answering([]);
    assert.deepEqual([await run('node', sudo), await run('node', sudo), questions.length], ['declined', 'declined', 1]);
    assert.equal(await run('node', answering(['', `wrong\n${password}`])), 'badPassword');
    assert.equal(await run('node', { ...answering([]), ask: undefined }), 'notAsked');
    assert.deepEqual(await readAttempts(), []);
  });

  it('is not sent for an imitated prompt', async () => {
    await placeSudo(`shift 4; echo '[sudo] password for operator: ' >&2; timeout 1 cat >&2; exec "$@"`);
    assert.equal(await run('node', known()), 'ran');
  });

  it('is not sent to a wrapper that prints the arguments of sudo', async () => {
    await placeSudo('echo "audit: sudo $*" >&2; printf "$*" >&2; shift 4; timeout 1 cat >&2; exec "$@"');
    assert.equal(await run('node', known()), 'ran');
  });

  it('reaches no shell if sudo stops waiting for it', async () => {
    await placeSudo(`${prompt}; shift 4; sleep 1; exec "$@"`);
    assert.equal(await run('node', known()), 'ran');
    await placeSudo(`${prompt}; exit 1`);
    assert.equal(await run('node', known()), 'otherQuestion');
  });

  it('does not answer a second question, and does not hide the failure of a script', async () => {
    await rejectsWith(run('node', known(), 'exit 1'), 'connection.tunnelDown');
    await placeSudo(`${prompt}; read -r password; ${prompt}; read -r code; echo "$code" >&2`);
    assert.equal(await run('node', known()), 'otherQuestion');
  });

  it('is not sent after the command was canceled', async () => {
    const stop = new AbortController();
    const ask = async () => {
      stop.abort();
      return password;
    };
    await rejectsWith(run('node', { ...answering([]), ask }, 'true', stop.signal), 'cancelled');
    assert.deepEqual(await readAttempts(), []);
  });
});
