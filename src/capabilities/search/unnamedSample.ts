import { latin1FromBytes } from '#core/base/bytes';
import type { KeyValue } from '#core/base/keyValue';
import { hasEnvelope } from '#core/kubernetes/objectEnvelope';
import { isCompressedObject } from '#core/values/compressedStorage';
import { findUnnamedFields, type UnnamedField } from '#core/values/unnamedFields';
import type { RunContext } from '../capability';

/** Decoding every object would take several times as long as the search, which decodes only one field. */
const maxOfDirectory = 3;
const maxObjects = 1000;
const slash = 0x2f;

/**
 * The unnamed fields of the first objects of each directory. A condition cannot match such a field, so they can be the
 * reason why a search finds nothing.
 */
export class UnnamedSample {
  private readonly found: (readonly [key: Uint8Array, fields: readonly UnnamedField[]])[] = [];
  private directory = '';
  private countInDirectory = 0;

  add(keyValues: readonly KeyValue[]): void {
    for (const { key, value } of keyValues) {
      if (this.found.length === maxObjects || !(hasEnvelope(value) || isCompressedObject(value))) {
        continue;
      }
      const directory = latin1FromBytes(key.subarray(0, key.lastIndexOf(slash)));
      this.countInDirectory = directory === this.directory ? this.countInDirectory + 1 : 1;
      this.directory = directory;
      if (this.countInDirectory <= maxOfDirectory) {
        // The key shares the memory of its page.
        this.found.push([key.slice(), findUnnamedFields(value)]);
      }
    }
  }

  report({ unnamedFields }: RunContext): void {
    for (const [key, fields] of this.found) {
      unnamedFields?.add(key, fields);
    }
  }
}
