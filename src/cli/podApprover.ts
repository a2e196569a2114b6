import { describePod } from '../report/certificatePodQuestion';
import type { PodApprover } from '../sources/tunnels/certificatePod';
import { readSettings, type SourceOptions } from './sourceOptions';
import { type Terminal, UsageError } from './terminal';

/**
 * Returns what approves a Pod for the person who runs a command: `--create-pod`, or else their answer to a question.
 */
export function terminalPodApprover(options: SourceOptions, terminal: Terminal, signal: AbortSignal): PodApprover {
  return {
    image: options.podImage,
    connections: async () => (await readSettings(options)).files.flatMap(file => file.entries),
    warn: terminal.warn,
    approve: async plan => {
      if (options.createPod) {
        return true;
      }
      const { question, paragraphs } = describePod(plan);
      const advice = 'The key stays in memory. To skip this question, add --create-pod.';
      const answer = await terminal.confirm(
        ['Only the nodes have the certificates of this etcd.', ...paragraphs, advice],
        question,
        signal,
      );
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
