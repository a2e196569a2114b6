/** A program that signs in to the host `asking` of `startSshServer`, and prints the questions and the result as JSON. */
import type { EtcdscopeError } from '#core/base/errors';
import type { SshQuestion } from '#sources/tunnels/askpass';
import { readOnHost } from '#sources/tunnels/nodeFinder';

const [file = '', passphrase] = process.argv.slice(2);
const questions: string[] = [];
const asking = {
  answers: new Map<string, string>(),
  ask: async ({ kind }: SshQuestion) => {
    questions.push(kind);
    return kind === 'secret' ? passphrase : 'yes';
  },
};
void readOnHost('asking', [file], { asking }, new AbortController().signal)
  .catch(({ facts }: EtcdscopeError) => [facts.reason])
  .then(([result]) => console.log(JSON.stringify({ questions, result })));
