import { type WireReader, wireType } from '../protobuf/wireReader';
import { startOfManagedFields } from './decodeMessage';

/**
 * Returns the size of the managed fields in `metadata`, in bytes.
 *
 * @param reader at the beginning of the object's message.
 * @throws {ProblemError} if the bytes are not a message.
 */
export function managedFieldsBytes(reader: WireReader): number {
  while (reader.hasMore) {
    const tag = reader.tag();
    if (tag === (1 << 3) + wireType.bytes) {
      const start = reader.lengthDelimited();
      const end = reader.position;
      return end - startOfManagedFields(reader, start, end);
    }
    reader.skip(tag);
  }
  return 0;
}
