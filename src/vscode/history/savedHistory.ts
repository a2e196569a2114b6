/** What the tab of the page History keeps for the next window. It contains neither writes nor values. */
import type { HistoryScope } from '#capabilities/history/shared/historyScope';
import { emptyBytes } from '#core/base/bytes';
import { flag, record, type ShapeType, text } from '#core/base/shape';

/** In bytes. VS Code stores the state of a tab in a small database, and a key can be larger than a megabyte. */
const maxKeyBytes = 8 * 1024;

const shape = record({ connectionId: text(500), base64: text(2 * maxKeyBytes), isKey: flag, isDeleted: flag });

/** For a key that is too long, the next window shows all keys. */
export function savedHistory(connectionId: string, scope: HistoryScope, isDeleted: boolean): ShapeType<typeof shape> {
  const bytes = 'key' in scope ? scope.key : scope.prefix;
  const fits = bytes.length <= maxKeyBytes;
  const base64 = Buffer.from(fits ? bytes : emptyBytes).toString('base64');
  return { connectionId, base64, isKey: fits && 'key' in scope, isDeleted };
}

/** Returns undefined for any value that {@link savedHistory} does not return. */
export function parseSavedHistory(kept: unknown) {
  if (!shape(kept)) {
    return undefined;
  }
  const bytes = new Uint8Array(Buffer.from(kept.base64, 'base64'));
  const scope: HistoryScope = kept.isKey && bytes.length > 0 ? { key: bytes } : { prefix: bytes };
  return { connectionId: kept.connectionId, scope, isDeleted: kept.isDeleted };
}
