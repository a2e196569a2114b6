/** The recording of an API server that compresses its objects (test/fixtures/compressed), and frames for other cases. */

import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { deflateRawSync, gunzipSync, inflateRawSync } from 'node:zlib';
import { BinaryReader, BinaryWriter } from '@bufbuild/protobuf/wire';
import { crc32c } from '#core/base/checksums';
import { decryptAtRest } from '#core/encryption/decryptAtRest';
import { parseEncryptionConfiguration } from '#core/encryption/parseEncryptionConfiguration';
import type { EtcdStore } from '#core/etcd/etcdStore';
import { type JsonObject, type JsonValue, objectsAt, withValueAt } from '#core/formats/json';
import type { WriteHistory } from '#core/keyspace/writeHistory';
import { withoutFields } from '#core/kubernetes/objectCopies';
import { openSnapshot } from '#core/snapshot/openSnapshot';
import type { SnapshotStore } from '#core/snapshot/snapshotStore';
import { repositoryRoot } from './repositoryRoot';
import { temporaryFolder } from './temporaryFolder';

const folder = join(repositoryRoot, 'test/fixtures/compressed');

export const compressedRecording = {
  snapshot: join(folder, 'snapshot.db.gz'),
  /** What kubectl has printed for each key. */
  truth: join(folder, 'kubectl.json.gz'),
  encryption: join(folder, 'encryption.json'),
};

/** The value of the recorded Secrets. */
export const recordedPassword = 'tangerine-otter-4471';

export function readRecordedObjects(): Readonly<Record<string, JsonObject>> {
  return JSON.parse(gunzipSync(readFileSync(compressedRecording.truth)).toString());
}

/** Removes what the API server adds when it serves an object: its revision, and the type of each claim template. */
export function asStored(served: JsonObject): JsonValue | undefined {
  const object = withValueAt(served, ['metadata', 'resourceVersion'], undefined);
  const path = ['spec', 'volumeClaimTemplates'];
  const templates = objectsAt(served, ...path).map(each => withoutFields(each, 'apiVersion', 'kind'));
  return templates.length > 0 ? withValueAt(object, path, templates) : object;
}

/** The caller closes the store. */
export function openRecording(): Promise<SnapshotStore> {
  const file = join(temporaryFolder(), 'compressed.db');
  writeFileSync(file, gunzipSync(readFileSync(compressedRecording.snapshot)));
  return openSnapshot(file);
}

/** Decrypts a value with the recorded keys. */
export function decryptRecorded(key: Uint8Array, value: Uint8Array): ReturnType<typeof decryptAtRest> {
  return decryptAtRest(key, value, parseEncryptionConfiguration(readFileSync(compressedRecording.encryption, 'utf8')));
}

/** Returns the value to write instead of a recorded one. */
export type Recode = (key: Uint8Array, value: Uint8Array) => Uint8Array | Promise<Uint8Array>;

/** Repeats the writes of a history, each at a revision of its own. Leases are dropped. */
export async function replayWrites(
  history: WriteHistory,
  target: EtcdStore,
  { includes = () => true, recode }: { readonly includes?: (key: string) => boolean; readonly recode?: Recode } = {},
): Promise<void> {
  const writes: (readonly [key: Uint8Array, value: Uint8Array | undefined])[] = [];
  await history.readWrites({}, write => {
    const value = write.value();
    if (includes(write.id)) {
      writes.push([Uint8Array.from(write.key), value && Uint8Array.from(value)]);
    }
  });
  for (const [key, value] of writes) {
    if (value) {
      await target.put(key, (await recode?.(key, value)) ?? value);
    } else {
      await target.delete(key);
    }
  }
}

/** Returns a frame with a correct checksum, whatever its body is. */
export function buildFrame(algorithm: number, ...body: readonly Uint8Array[]): Buffer {
  const header = Buffer.concat([Buffer.from('\0k8s'), Uint8Array.of(algorithm)]);
  const content = Buffer.concat(body);
  const checksum = Buffer.alloc(4);
  checksum.writeUInt32LE(crc32c(0, Buffer.concat([header, content])));
  return Buffer.concat([header, checksum, content]);
}

export function deflateFrame(content: Uint8Array, declaredLength = content.length): Buffer {
  return buildFrame(1, new BinaryWriter().uint32(declaredLength).finish(), deflateRawSync(content, { level: 1 }));
}

export function isFrame(value: Uint8Array | undefined): boolean {
  return value?.[0] === 0;
}

/** Unpacks an intact frame without the code that is tested. Returns any other value as it is. */
export function unframe(value: Uint8Array): Uint8Array {
  if (!isFrame(value)) {
    return value;
  }
  const body = value.subarray(9);
  return value[4] === 0 ? body : inflateRawSync(body.subarray(endOfVarint(body)));
}

function endOfVarint(bytes: Uint8Array): number {
  const reader = new BinaryReader(bytes);
  reader.uint32();
  return reader.pos;
}
