import { capabilities, capabilityNames } from '#capabilities/index';
import { examples } from '#cli/help';

/**
 * Returns the first example of each command that reads a live cluster. None of them names a source, and each has an
 * end.
 */
export async function listReadingCommands(): Promise<readonly string[]> {
  const lines: string[] = [];
  for (const name of capabilityNames) {
    const { effect, needs } = await capabilities[name]();
    if (effect !== 'changes' && (needs === 'cluster' || needs === 'keyspace')) {
      const example = examples.get(name)?.find(line => !/--(ssh|endpoints|snapshot|wal|connection)| -c /.test(line));
      const line = example?.replace(/^etcdscope /, '') ?? name;
      lines.push(name === 'watch' ? `${line} --seconds=1` : line);
    }
  }
  return lines;
}
