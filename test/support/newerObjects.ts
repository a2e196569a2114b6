import { bytesFromText, concatBytes } from '#core/base/bytes';

/** Returns a protobuf field of fewer than 16,384 bytes, with a number below 2,048. */
function encodeField(number: number, ...parts: readonly (Uint8Array | string)[]): Uint8Array {
  const content = concatBytes(...parts.map(part => (typeof part === 'string' ? bytesFromText(part) : part)));
  const varint = (value: number) => (value < 128 ? [value] : [(value & 127) | 128, value >> 7]);
  return concatBytes(Uint8Array.from([...varint(number * 8 + 2), ...varint(content.length)]), content);
}

/** Returns a Pod in protobuf. With `unnamed`, its `spec` has that text in the field 900, which no Kubernetes has. */
export function protobufPod(namespace: string, name: string, unnamed?: string, kind = 'Pod'): Uint8Array {
  const metadata = encodeField(1, encodeField(1, name), encodeField(3, namespace), encodeField(5, `uid-${name}`));
  const container = encodeField(2, encodeField(1, 'main'), encodeField(2, 'nginx'));
  const spec = encodeField(2, container, unnamed === undefined ? '' : encodeField(900, unnamed));
  const type = encodeField(1, encodeField(1, 'v1'), encodeField(2, kind));
  return concatBytes(bytesFromText('k8s\0'), type, encodeField(2, metadata, spec));
}
