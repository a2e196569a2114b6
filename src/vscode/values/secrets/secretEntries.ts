import { hasEncodedData } from '#capabilities/values/shared/documentFormat';
import { textFromBytes } from '#core/base/bytes';
import { secretDataOf } from '#core/kubernetes/dataEntries';
import type { DecodedValue } from '#core/kubernetes/decodedValue';
import { packedTextsInThread } from '#core/values/textThread';

/** A value in the data of a Secret. */
export interface SecretEntry {
  readonly name: string;
  /** Size of the decoded value in bytes. */
  readonly size: number;
  /** As it is stored in the Secret, if it is not packed in another value. */
  readonly base64: string;
  /** Undefined for a binary value. */
  readonly text: string | undefined;
}

/**
 * Returns the data of a Secret, see `secretDataOf`, each value followed by the texts that are packed in it, such as the
 * parts of a Helm release. Undefined for any other value.
 */
export async function secretEntries(decoded: DecodedValue): Promise<readonly SecretEntry[] | undefined> {
  if (!hasEncodedData(decoded) || decoded.object === undefined) {
    return undefined;
  }
  const values = secretDataOf(decoded);
  const packed = await packedTextsInThread(values.map(([, bytes]) => bytes));
  return values.flatMap(([name, bytes], index) => [
    entryOf(name, bytes),
    ...(packed[index] ?? []).map(({ name: part, text }) => entryOf(`${name} › ${part}`, Buffer.from(text))),
  ]);
}

function entryOf(name: string, bytes: Buffer): SecretEntry {
  return { name, size: bytes.length, base64: bytes.toString('base64'), text: textFromBytes(bytes) };
}
