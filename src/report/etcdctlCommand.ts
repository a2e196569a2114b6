import { usesPowerShell } from '../core/base/localShell';
import { shellWord } from '../core/base/shellWord';
import type { ConnectionConfiguration } from './connectionConfiguration';

/**
 * For commands that rewrite or compact a database: by default, etcdctl gives up after five seconds while the member continues, and the
 * next command then finds it busy.
 */
export const patient = '--command-timeout=10m';

/** The number of characters that fit on a line beside the sidebar. */
const maxLineLength = 90;

export type ReachedBy = Pick<ConnectionConfiguration, 'endpoints' | 'tls' | 'username'>;

/**
 * Returns an etcdctl command that connects to the cluster in the same way as the connection. It never contains a password:
 * etcdctl asks for it.
 * @param endpoints Replace the endpoints of the connection.
 */
export function etcdctlCommand(
  args: readonly string[],
  connection: ReachedBy,
  endpoints: readonly string[] = connection.endpoints,
): string {
  const [reach, ask] = [etcdctlStart({ ...connection, endpoints }), args.map(shellWord).join(' ')];
  // In PowerShell, a backslash does not continue a line.
  return reach.length + ask.length < maxLineLength || usesPowerShell() ? `${reach} ${ask}` : `${reach} \\\n  ${ask}`;
}

/** Returns the beginning of each etcdctl command for a connection: the program, and how it reaches the cluster. */
export function etcdctlStart({ endpoints, tls, username }: ReachedBy): string {
  // Backslashes would need quotes, which cmd does not remove. Programs on Windows accept both.
  const file = (path = '') => (/^[a-z]:\\/i.test(path) ? path.replaceAll('\\', '/') : path);
  const flags = [
    ['endpoints', endpoints.join(',')],
    ['cacert', file(tls?.caFile)],
    ['cert', file(tls?.certificateFile)],
    ['key', file(tls?.keyFile)],
    ['user', username],
  ] as const;
  return ['etcdctl', ...flags.flatMap(([name, value]) => (value ? [`--${name}=${shellWord(value)}`] : []))].join(' ');
}
