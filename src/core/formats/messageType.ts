/** The user's own protobuf messages. */

import type { DescMessage, Registry } from '@bufbuild/protobuf';
import { createFileRegistry, fromBinary } from '@bufbuild/protobuf';
import {
  FileDescriptorSetSchema,
  file_google_protobuf_any,
  file_google_protobuf_duration,
  file_google_protobuf_empty,
  file_google_protobuf_field_mask,
  file_google_protobuf_struct,
  file_google_protobuf_timestamp,
  file_google_protobuf_wrappers,
} from '@bufbuild/protobuf/wkt';
import { LRUCache } from 'lru-cache';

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
export function matchesMessagePrefix(key: Uint8Array, prefix: string): boolean {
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

/** The well-known types come with the compiler, so users have no files of them. */
const wellKnownFiles = [
  file_google_protobuf_any,
  file_google_protobuf_duration,
  file_google_protobuf_empty,
  file_google_protobuf_field_mask,
  file_google_protobuf_struct,
  file_google_protobuf_timestamp,
  file_google_protobuf_wrappers,
].map(({ proto }) => proto);

/** By the digest of the schema. */
const registries = new LRUCache<string, Registry>({ max: 16 });

/** Returns the types of a schema. @throws Error if the descriptors are not valid, or lack a type that they use. */
export function messageTypeRegistry({ descriptors, digest }: MessageSchema): Registry {
  let registry = registries.get(digest);
  if (!registry) {
    const set = fromBinary(FileDescriptorSetSchema, descriptors);
    // Types are found by their names. An import that is missing can be one that only defines options, such as
    // gogo.proto.
    for (const file of set.file) {
      file.dependency = [];
    }
    registry = createFileRegistry({ ...set, file: [...wellKnownFiles, ...set.file] });
  }
  registries.set(digest, registry);
  return registry;
}

export function messageTypeDescriptor({ name, schema }: MessageType): DescMessage {
  const descriptor = messageTypeRegistry(schema).getMessage(name);
  if (!descriptor) {
    throw new Error('The schema does not define the type.');
  }
  return descriptor;
}

export interface MessageSchemaFile {
  readonly schema: MessageSchema;
  /** The full names of the messages that have fields, without the well-known types. */
  readonly messageNames: readonly string[];
  /** The file itself, and those that it imports. */
  readonly paths: readonly string[];
  /** The `fileVersion` of each path, from before it was read. */
  readonly versions: readonly string[];
  /** Imports that were not found, as they are written. */
  readonly missingImports: readonly string[];
}
