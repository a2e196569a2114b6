import type { ClusterChange } from '#capabilities/clusterChange';
import { capabilities } from '#capabilities/index';
import { type Host, prepareRun } from '#capabilities/runCapability';
import type { Source } from '#capabilities/source';
import { nextKey, prefixRange } from '#core/base/keyRange';
import { keyText } from '#core/keyspace/keyText';
import type { Session } from './session';

/**
 * Prints the keys of a change as they were at a revision, for `--prev-kv`. It never rejects, because the exit code must
 * say that the change was made.
 */
export async function printPreviousValues(
  source: Source,
  { effects = [] }: ClusterChange,
  revision: bigint,
  host: Host,
  { terminal }: Session,
): Promise<void> {
  try {
    const get = await capabilities.get();
    for (const effect of effects.filter(({ action }) => action !== 'create')) {
      const key = (effect.prefix ?? effect.key) as Uint8Array;
      const rangeEnd = effect.prefix ? prefixRange(key).rangeEnd : nextKey(key);
      const input = { key: keyText(key), rangeEnd: keyText(rangeEnd), at: String(revision) };
      const gaps = await (await prepareRun(get, source, input, host)).stream('value', async chunks => {
        for await (const chunk of chunks) {
          await terminal.write(chunk);
        }
      });
      gaps.forEach(terminal.warn);
    }
  } catch (error) {
    const { plainSentence } = await import('#report/errors/plainSentence');
    terminal.warn(`The previous values could not be read. ${plainSentence(error, { all: [source] })}`);
  }
}
