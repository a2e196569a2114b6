import { createFileRegistry, type DescMessage, fromBinary, type Registry } from '@bufbuild/protobuf';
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
import type { MessageSchema, MessageType } from './messageType';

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
export function registryOf({ descriptors, digest }: MessageSchema): Registry {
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

export function descriptorOf({ name, schema }: MessageType): DescMessage {
  const descriptor = registryOf(schema).getMessage(name);
  if (!descriptor) {
    throw new Error('The schema does not define the type.');
  }
  return descriptor;
}
