import assert from 'node:assert/strict';
import { type SshQuestion, serveQuestions } from '#sources/tunnels/askpass';
import { writeAskpass } from '#sources/tunnels/askpassProgram';
import { run } from '#test/support/processes';
import { temporaryFolder } from '#test/support/temporaryFolder';

describe('the askpass program for OpenSSH for Windows', () => {
  it('passes any question as text, and gets an answer only with the token', async () => {
    const folder = temporaryFolder();
    const ask = async ({ text }: SshQuestion) => `answer to ${text}`;
    const server = await serveQuestions(folder, 'node', { ask, answers: new Map() }, assert.fail);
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
