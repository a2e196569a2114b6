/** What a person is asked before a Pod reads the certificates of a node, in VS Code and in a terminal. */

import * as l10n from '@vscode/l10n';
import type { ClientFiles } from '#core/nodes/nodeSetup';
import { numberText } from './messageText';

/** A Pod that would be created. Each name has passed its grammar, so it is shown in full. */
export interface PodPlan {
  readonly context: string;
  readonly namespace: string;
  readonly node: string;
  readonly image: string;
  readonly files: Required<ClientFiles>;
}

/** The time after which the Pod ends, even if nobody deletes it. */
export const podLifetimeSeconds = 120;

/** Returns the question, and the paragraphs that say what the Pod is. */
export function describePod({ context, namespace, node, image, files }: PodPlan): {
  readonly question: string;
  readonly paragraphs: readonly string[];
} {
  return {
    question: l10n.t('Create a Pod on the node {0} to read the client certificate of etcd and its key?', node),
    paragraphs: [
      l10n.t('Context: {context}\nNamespace: {namespace}\nNode: {node}\nImage: {image}', {
        context,
        namespace,
        node,
        image,
      }),
      [l10n.t('It mounts these files read-only:'), files.caFile, files.certificateFile, files.keyFile].join('\n'),
      l10n.t(
        'It runs as root in the network of the node, without capabilities or a token. It is deleted afterwards, and ends after {0} seconds in any case.',
        numberText(podLifetimeSeconds),
      ),
    ],
  };
}

/** Returns the warning about a Pod that could not be deleted. */
export function leftoverPodSentence({ context, namespace }: PodPlan, name: string): string {
  return l10n.t(
    'The Pod {name} in {context} could not be deleted. It ends within {seconds} seconds. To remove it, run there: {command}',
    { name, context, seconds: numberText(podLifetimeSeconds), command: `kubectl delete pod -n ${namespace} ${name}` },
  );
}
