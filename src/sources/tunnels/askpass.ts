/** Passes the questions of ssh to the user: passwords, passphrases, codes and new host keys (ssh(1), SSH_ASKPASS). */

import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { createServer, type Socket } from 'node:net';
import { join } from 'node:path';
import { Limiter } from '#core/base/concurrency';
import { marksServerQuestions } from './askpassProgram';
import { maxQuestionLength } from './helperScripts';

export interface SshQuestion {
  readonly host: string;
  /** A `notice` has no answer, such as the request to touch a security key. */
  readonly kind: 'secret' | 'confirmation' | 'notice';
  /** The text of the question. It can have several lines, and can come from the server. */
  readonly text: string;
}

export interface Asking {
  /**
   * Asks the user. Returns undefined if the user declines; for a confirmation, any string means yes. The signal fires
   * when ssh no longer waits.
   */
  ask(question: SshQuestion, signal: AbortSignal): Promise<string | undefined>;
  /**
   * Passwords, passphrases and accepted host keys, so that the tunnel to each member does not ask again. In memory
   * only.
   */
  readonly answers: Map<string, string>;
}

/** Questions never overlap. If tunnels start together, the later ones can reuse the first answer. */
export const oneQuestion = new Limiter(1);

/**
 * Answers the questions of one ssh process. Returns the variables by which the askpass program finds this process.
 * @param folder A folder that only the user can access.
 * @param environment The variables with which ssh is started.
 */
export async function serveQuestions(
  folder: string,
  host: string,
  asking: Asking,
  environment: NodeJS.ProcessEnv,
  onDeclined: () => void,
) {
  const path = process.platform === 'win32' ? `\\\\.\\pipe\\etcdscope-${randomUUID()}` : join(folder, 'questions');
  // Every user can list the named pipes of Windows. Only a program that ssh has started knows the token.
  const token = randomUUID();
  /** The answers that this process has got. If it asks the same question again, the answer was wrong. */
  const given = new Map<string, string>();

  const answerTo = async (mode: string, text: string, signal: AbortSignal): Promise<string | undefined> => {
    const isHostKey = text.includes('(yes/no');
    const isReusable = isHostKey || (/passw|passphrase/i.test(text) && !/one.time|\botp\b|token/i.test(text));
    const name = `${host} ${text}`;
    let answer = asking.answers.get(name);
    if (answer === undefined || answer === given.get(name)) {
      asking.answers.delete(name);
      const kind = isHostKey || mode === 'confirm' ? 'confirmation' : 'secret';
      answer = await asking.ask({ host, kind, text }, signal);
      answer = answer !== undefined && kind === 'confirmation' ? 'yes' : answer;
    }
    // No server may ever get a passphrase. With an old ssh, a server could ask for a remembered one, unseen by the user.
    const canBeImitated = /passphrase/i.test(text) && !(await marksServerQuestions(folder, environment));
    if (answer !== undefined && isReusable && !canBeImitated) {
      asking.answers.set(name, answer);
      given.set(name, answer);
    }
    return answer;
  };

  const sockets = new Set<Socket>();
  const server = createServer(socket => {
    const waiting = new AbortController();
    const { signal } = waiting;
    sockets.add(socket.on('error', () => undefined));
    socket.once('close', () => {
      sockets.delete(socket);
      waiting.abort();
    });
    let received = '';
    socket.setEncoding('utf8').on('data', async (part: string) => {
      received = (received + part).slice(0, 2 * maxQuestionLength);
      const [, proof, mode = '', text] = /^(\S*) (\w*) ([^\0]*)\0/.exec(received) ?? [];
      if (text === undefined) {
        return;
      }
      if (proof !== token) {
        socket.destroy();
        return;
      }
      if (mode === 'none') {
        await asking.ask({ host, kind: 'notice', text }, signal).catch(() => undefined);
        return;
      }
      const answer = await oneQuestion.run(() => answerTo(mode, text, signal), signal).catch(() => undefined);
      if (answer !== undefined) {
        socket.end(`${answer}\n`);
      } else if (!signal.aborted) {
        // ssh is ended, because it would otherwise try an empty password.
        onDeclined();
      }
    });
  });
  await once(server.listen(path), 'listening');
  return {
    environment: { ETCDSCOPE_SOCKET: path, ETCDSCOPE_TOKEN: token },
    close: () => {
      server.close();
      for (const socket of sockets) {
        socket.destroy();
      }
    },
  };
}
