/**
 * The scripts that tunnels start with `-e`. The executable runs no others, so its build reads this file, which must
 * import nothing.
 */

export const maxQuestionLength = 2000;

/** Sends a question of ssh to this process, and prints the answer. */
export const askpassScript = `const { env } = process;
const question = env.ETCDSCOPE_QUESTION ?? process.argv.slice(2).join(' ');
process.exitCode = 1;
require('node:net').connect(env.ETCDSCOPE_SOCKET)
  .on('data', answer => { process.exitCode = 0; process.stdout.write(answer); })
  .write([env.ETCDSCOPE_TOKEN, env.SSH_ASKPASS_PROMPT, question.slice(0, ${maxQuestionLength})].join(' ') + '\\0');`;

/**
 * The script of the guard, a separate process that runs while any program does. Its input closes however this process
 * ends. It then ends the programs in the last line that it has read, and deletes their folders.
 */
export const guardScript = `let programs = [];
require('node:readline').createInterface({ input: process.stdin }).on('line', line => { programs = JSON.parse(line); }).on('close', () => {
  for (const [pid, folder] of programs) {
    try { process.kill(pid); process.kill(pid, 'SIGCONT'); } catch {}
    try { require('node:fs').rmSync(folder, { recursive: true, force: true, maxRetries: 10 }); } catch {}
  }
});`;
