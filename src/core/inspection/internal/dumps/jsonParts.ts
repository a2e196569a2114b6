import { EtcdscopeError } from '../../../base/errors';
import { maxDumpBytes } from '../../keyDump';

/** Between two objects of JSON Lines. Within one JSON value, a comma would have to separate them. */
const lineBetweenObjects = /\}\r?\n\{/g;
const longestMatch = 4;

/**
 * Yields a JSON text in parts that each consist of whole values. A single value is one part, however long it is.
 * @throws EtcdscopeError `file.unreadable` for a value that is too long.
 */
export async function* jsonParts(chunks: AsyncIterable<string>): AsyncGenerator<string, void> {
  let open = '';
  let end = '';
  for await (const chunk of chunks) {
    // Only the new characters are searched, with the few before them at which a match can begin.
    const searched = end + chunk;
    const last = [...searched.matchAll(lineBetweenObjects)].at(-1);
    const cut = last ? last.index + last[0].length - 1 - end.length : -1;
    if (cut >= 0) {
      yield open + chunk.slice(0, cut);
      open = chunk.slice(cut);
    } else {
      open += chunk;
    }
    end = searched.slice(1 - longestMatch);
    refuseLongText(open.length);
  }
  yield open;
}

/** @throws EtcdscopeError `file.unreadable` if so many characters must not be in memory together. */
export function refuseLongText(characters: number): void {
  if (characters > maxDumpBytes) {
    throw new EtcdscopeError('file.unreadable', { reason: 'tooLarge', limit: maxDumpBytes, file: 'keys' });
  }
}
