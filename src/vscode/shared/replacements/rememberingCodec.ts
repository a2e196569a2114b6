import { loadCodec, type ValueCodec } from '../../../capabilities/values/encodeDocument';
import type { DecodedValue } from '../../../core/kubernetes';

/**
 * Returns the codec of this window, which then remembers the last value that it has decoded. Encoding a changed value decodes the former one
 * again, which would take much of the time for many small values.
 */
export async function loadRememberingCodec(): Promise<ValueCodec> {
  const codec = await loadCodec();
  let last: DecodedValue | undefined;
  return {
    ...codec,
    decodeValue: (key, value) => {
      last = last?.value === value ? last : codec.decodeValue(key, value);
      return last;
    },
  };
}
