/** The nodes of Kubernetes usually have no etcdctl, so the advice for them has commands of etcdscope. */

import { shellWord } from '#core/base/shellQuoting';
import { sshHosts } from '#core/connections/connectionConfiguration';
import { type HealthOutcome, storesKubernetes } from './healthOutcome';

/** Returns true if a connection leads through ssh to the nodes, and takes its certificates from there. */
export function isOnKubernetesNodes(outcome: HealthOutcome): boolean {
  return outcome.configuration.tls?.source === 'ssh' && storesKubernetes(outcome) !== false;
}

/** Returns a command of etcdscope with all hosts of the connection. */
export function writeOwnCommand({ configuration }: HealthOutcome, words: readonly string[]): string {
  const hosts = sshHosts(configuration).flatMap(host => ['--ssh', host]);
  return ['etcdscope', ...words, ...hosts].map(shellWord).join(' ');
}

/**
 * Returns the words of the command of etcdscope that does what one of etcdctl does.
 * @param memberId Of the member for which it is meant, if that is only one.
 */
export function translateEtcdctl(args: readonly string[], memberId: string | undefined): readonly string[] {
  const [command, verb, ...rest] = args.filter(word => !word.startsWith('--command-timeout'));
  const member = memberId === undefined ? [] : [memberId];
  if (command === 'defrag') {
    return ['defragment', ...member];
  }
  if (command === 'compact') {
    return ['compact', '--keep-minutes', '0'];
  }
  if (command === 'snapshot') {
    return ['snapshot', 'save', ...rest, ...member.flatMap(id => ['--member', id])];
  }
  if (verb === 'disarm') {
    return ['disarm'];
  }
  // All that remains lists the members, their states or their alarms.
  return command === 'member' && verb !== 'list' ? [command, verb ?? '', ...rest] : ['members'];
}
