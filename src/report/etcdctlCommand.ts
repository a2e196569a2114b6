import { groupBy } from '#core/base/collections';
import { usesPowerShell } from '#core/base/localShell';
import { listRoutes, parseRoute } from '#core/base/routeName';
import { shellWord } from '#core/base/shellQuoting';
import { type ConnectionConfiguration, sshHosts } from '#core/connections/connectionConfiguration';

/**
 * For commands that rewrite or compact a database: by default, etcdctl gives up after five seconds while the member
 * continues, and the next command then finds it busy.
 */
export const patient = '--command-timeout=10m';

/** The number of characters that fit on a line beside the sidebar. */
const maxLineLength = 90;

export type ReachedBy = Pick<ConnectionConfiguration, 'endpoints' | 'tls' | 'username'>;

/**
 * Returns an etcdctl command that connects to the cluster in the same way as the connection. It never contains a
 * password: etcdctl asks for it. With several hosts, it begins with ssh, because the same address can be a different
 * member on each.
 * @param routes Replace the endpoints of the connection.
 */
export function etcdctlCommand(
  args: readonly string[],
  connection: ReachedBy & Pick<ConnectionConfiguration, 'ssh'>,
  routes: readonly string[] = listRoutes(connection.endpoints, sshHosts(connection)),
): string {
  const ask = args.map(shellWord).join(' ');
  const hosts = sshHosts(connection);
  if (hosts.length < 2) {
    return joinParts(etcdctlStart({ ...connection, endpoints: routes }), ask);
  }
  const byHost = groupBy(routes.map(parseRoute), ({ via }) => via ?? hosts[0] ?? '');
  const commands = [...byHost].map(([host, own]) => {
    const start = etcdctlStart({ ...connection, endpoints: [...new Set(own.map(({ url }) => url))] });
    // etcdctl requires a terminal to ask for a password. Otherwise, ssh must not read the commands that were pasted
    // after this one.
    const ssh = `ssh ${connection.username ? '-t' : '-n'} ${shellWord(`ssh://${host}`)} sudo`;
    return joinParts(`${ssh} ${forRemoteShell(start)}`, forRemoteShell(ask));
  });
  // Only the commands below `endpoint` ask each address. The others must run once.
  return (args[0] === 'endpoint' ? commands : commands.slice(0, 1)).join('\n');
}

function joinParts(reach: string, ask: string): string {
  // In PowerShell, a backslash does not continue a line.
  return reach.length + ask.length < maxLineLength || usesPowerShell() ? `${reach} ${ask}` : `${reach} \\\n  ${ask}`;
}

/** The shell of the host parses the words a second time, so their quotes must reach it. */
function forRemoteShell(words: string): string {
  // `shellWord` cannot pass on double quotes, so backslashes take their place.
  const escaped = words.replaceAll(/"([^"]*)"/g, (_, quoted: string) => quoted.replaceAll(/./gu, '\\$&'));
  return words.includes("'") ? shellWord(escaped) : words;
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
