import { bytesFromText } from '../../core/base/bytes';
import { EtcdscopeError } from '../../core/base/errors';
import { keyText } from '../../core/keyspace/keyText';
import { isEncryptedAtRest } from '../../core/kubernetes/atRest/atRestNames';
import { decodeContent } from '../../core/kubernetes/layers/decodeContent';
import { type RenderOptions, renderJson, renderYaml } from '../../core/kubernetes/render/renderValue';
import type { RunContext } from '../capability';

const lineFeed = 0x0a;
const maxKeyLine = 2000;

/**
 * Decodes what `etcdctl get` prints for one key: the value, with or without the line of its key and the line end after it.
 * @param decrypt AES-GCM and KMS require the line of the key.
 * @returns `isWhole` is false if a part cannot be decoded.
 * @throws EtcdscopeError `encryption.locked`.
 */
export async function decodeOutput(
  output: Buffer,
  format: 'yaml' | 'json',
  options: RenderOptions,
  decrypt: RunContext['decrypt'],
): Promise<{ readonly text: string; readonly isWhole: boolean }> {
  const keyLine =
    /^\/\S+\n(?=k8s[\0:]|\{"|apiVersion:|\xd9\xd9\xf7)/.exec(output.toString('latin1', 0, maxKeyLine))?.[0] ?? '';
  const [key, whole] = [bytesFromText(keyLine.trimEnd()), output.subarray(keyLine.length)];
  const decode = async (value: Uint8Array) =>
    decodeContent(key, (isEncryptedAtRest(value) && (await decrypt?.({ key, value }))) || value, undefined);
  const asGiven = await decode(whole);
  // The last byte of a value itself can be that of a line end.
  const isRight =
    whole.at(-1) !== lineFeed || (!asGiven.problem && asGiven.format !== 'encrypted' && asGiven.format !== 'binary');
  const content = isRight ? asGiven : await decode(whole.subarray(0, -1));
  if (content.format === 'encrypted') {
    throw new EtcdscopeError('encryption.locked', { key: keyText(key), ...content.atRest });
  }
  const text = (format === 'json' ? renderJson : renderYaml)(content, options);
  return {
    text: text.endsWith('\n') ? text : `${text}\n`,
    isWhole: !content.problem && (format === 'yaml' || content.object !== undefined),
  };
}
