import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type SshQuestion, serveQuestions } from '#sources/tunnels/askpass';
import { writeAskpass } from '#sources/tunnels/askpassProgram';
import { run } from '#test/support/processes';
import { temporaryFolder } from '#test/support/temporaryFolder';

describe('the askpass program for OpenSSH for Windows', () => {
  it('passes any question as text, and gets an answer only with the token', async () => {
    const folder = temporaryFolder();
    const ask = async ({ text }: SshQuestion) => `answer to ${text}`;
    const server = await serveQuestions(folder, 'node', { ask, answers: new Map() }, process.env, assert.fail);
    try {
      const variables: NodeJS.ProcessEnv = {
        ...process.env,
        ...(await writeAskpass(folder, 'commandLine')),
        ...server.environment,
      };
      const [, program = '', script = ''] = /^"(.*)" "(.*)"$/.exec(variables.SSH_ASKPASS ?? '') ?? [];
      for (const question of ['--eval=process.exit(3)', '" & calc & %PATH% ^\nä: ']) {
        assert.equal(await run(program, [script, question], { environment: variables }), `answer to ${question}\n`);
      }
      await assert.rejects(
        run(program, [script, 'Password:'], { environment: { ...variables, ETCDSCOPE_TOKEN: 'a' } }),
      );
    } finally {
      server.close();
    }
  });
});

describe('the answers to the questions of ssh', () => {
  const password = "admin@node's password: ";
  const passphrase = "Enter passphrase for key '/home/admin/.ssh/id_ed25519': ";

  /** Returns the questions whose answers are kept for the next ssh. */
  async function rememberedWith(version: string): Promise<readonly string[]> {
    const folder = temporaryFolder();
    await writeFile(join(folder, 'ssh'), `#!/bin/sh\necho '${version}' >&2\n`, { mode: 0o700 });
    const asking = { ask: async () => 'secret', answers: new Map<string, string>() };
    const server = await serveQuestions(folder, 'node', asking, { PATH: folder }, assert.fail);
    try {
      const environment = { ...process.env, ...(await writeAskpass(folder, 'script')), ...server.environment };
      for (const question of [password, passphrase]) {
        assert.equal(await run(join(folder, 'askpass'), [question], { environment }), 'secret\n');
      }
    } finally {
      server.close();
    }
    return [password, passphrase].filter(question => asking.answers.has(`node ${question}`));
  }

  it('include a passphrase only if ssh marks the questions of servers', async function () {
    if (process.platform === 'win32') {
      this.skip();
    }
    assert.deepEqual(await rememberedWith('OpenSSH_8.5p1, OpenSSL 1.1.1'), [password, passphrase]);
    assert.deepEqual(await rememberedWith('OpenSSH_10.0p2 Debian-7'), [password, passphrase]);
    assert.deepEqual(await rememberedWith('OpenSSH_8.2p1 Ubuntu-4ubuntu0.11'), [password]);
    assert.deepEqual(await rememberedWith('unknown'), [password]);
  });
});
