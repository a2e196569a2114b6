/** The type of a protobuf message that is not one of Kubernetes. Only the user knows it: the bytes have no names. */
export interface MessageType {
  /** The full name, such as `shop.v1.Order`. */
  readonly name: string;
  readonly schema: MessageSchema;
}

/** The types that a `.proto` file or a descriptor set defines. Plain data, so that a thread can receive it. */
export interface MessageSchema {
  /** An encoded `google.protobuf.FileDescriptorSet`. */
  readonly descriptors: Uint8Array;
  /** Identifies the descriptors. */
  readonly digest: string;
}

/** Returns the type of the values of a key, if the user has set one. */
export type MessageTypeOf = (key: Uint8Array) => MessageType | undefined;

/** Matches any text between two slashes. */
const wildcard = '*';

/**
 * Returns true if a key begins with a prefix, in which a `*` between slashes stands for any one segment. Vitess, for
 * example, names the type of a value at the end of its key.
 */
export function matchesPrefix(key: Uint8Array, prefix: string): boolean {
  const wanted = prefix.split('/');
  const segments = Buffer.from(key).toString().split('/', wanted.length);
  return (
    segments.length === wanted.length &&
    wanted.every((each, index) => {
      const segment = segments[index] as string;
      return each === wildcard || (index === wanted.length - 1 ? segment.startsWith(each) : segment === each);
    })
  );
}
