import { shellWord } from '#core/base/shellQuoting';
import { describePod } from '#report/certificatePodQuestion';
import type { PodApprover } from '#sources/tunnels/certificatePod';
import { readEntries, type SourceOptions } from './sourceOptions';
import { type Terminal, UsageError } from './terminal';

/**
 * Returns what approves a Pod for the person who runs a command: `--create-pod`, or else their answer to a question.
 * Production also requires a text, typed or given with `--confirm`, as every other change does.
 */
export function terminalPodApprover(options: SourceOptions, terminal: Terminal, signal: AbortSignal): PodApprover {
  return {
    image: options.podImage,
    readEntries: () => readEntries(options),
    warn: terminal.warn,
    approve: async ({ plan, typing }) => {
      const missing = typing && !options.confirm?.includes(typing.expected) ? typing : undefined;
      if (missing && !terminal.canAsk) {
        throw new UsageError(
          `No Pod was created to read the certificates. ${missing.reason} To create the Pod on the node ${plan.node}, add: --create-pod --confirm=${shellWord(missing.expected)}`,
        );
      }
      if (options.createPod && !missing) {
        return true;
      }
      const { question, paragraphs } = describePod(plan);
      const plain = ['Only the nodes have the certificates of this etcd.', ...paragraphs];
      const advice = 'The key stays in memory. To skip this question, add --create-pod.';
      const answer = missing
        ? await terminal.confirmByTyping([...plain, `${question} ${missing.reason}`], missing.expected, signal)
        : await terminal.confirm([...plain, advice], question, signal);
      if (answer === undefined) {
        const pod = `a Pod in ${plan.namespace} on the node ${plan.node}, with the image ${plan.image}`;
        throw new UsageError(
          `Only the nodes have the certificates of this etcd. To read them through ${pod}, add --create-pod. The Pod is deleted afterwards. Or use --ssh, or give copies with --cacert, --cert and --key.`,
        );
      }
      if (!answer) {
        throw new UsageError(
          'No Pod was created. Use --ssh, or give copies of the certificates with --cacert, --cert and --key.',
        );
      }
      return true;
    },
  };
}
