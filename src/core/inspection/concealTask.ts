import type { EtcdPrefixes } from '../kubernetes/registryPath';
import { isCompressedObject } from '../values/compressedStorage';
import type { ConcealedValue } from '../values/concealValue';
import { concealFromAgent, isJudgedAtOnce, maxSizeAtOnce } from '../values/fingerprints';
import type { ValueTask } from './valueTask';

interface ConcealSettings {
  readonly etcdPrefixes: EtcdPrefixes;
  readonly fingerprintKey: Uint8Array;
}

/**
 * Hides the secrets of ordinary values from an agent. It has no result for a compressed object, or for a value that
 * needs the time limit of `concealInThread`.
 */
export const concealTask: ValueTask<ConcealSettings, ConcealedValue | undefined> = {
  name: 'conceal',
  prepare({ etcdPrefixes, fingerprintKey }) {
    const options = { fingerprintKey, wasEncrypted: false, maxSize: maxSizeAtOnce };
    return ({ key, value }) => {
      if (isCompressedObject(value) || !isJudgedAtOnce(value)) {
        return undefined;
      }
      const concealed = concealFromAgent(key, value, etcdPrefixes, options);
      // A value without secrets is in the memory that the next batch overwrites.
      return { ...concealed, value: new Uint8Array(concealed.value) };
    };
  },
};
