import { optionName } from '#capabilities/commandText';
import { presentItems } from '#core/base/collections';
import { shellWord } from '#core/base/shellQuoting';
import { programName } from './help';
import type { Session } from './session';

/** The options that decide which cluster is reached, and how. `--user` is apart, because it can have a password. */
const ofCluster = [
  'connection',
  'environment',
  'endpoints',
  'ssh',
  'kubeContext',
  'kubeNamespace',
  'kubeconfig',
  'cacert',
  'cert',
  'key',
  'tlsServerName',
  'settings',
  'encryptionConfiguration',
] as const;

/** Returns a command with the options of this one, without which it could run on a different cluster. */
export function commandOnSameCluster(command: string, { options }: Session): string {
  const words = ofCluster.flatMap(name =>
    [options[name] ?? []].flat().map(value => `${optionName(name)}=${shellWord(value)}`),
  );
  const [user] = options.user?.split(':') ?? [];
  return presentItems([programName, command, ...words, user && `--user=${shellWord(user)}`]).join(' ');
}
