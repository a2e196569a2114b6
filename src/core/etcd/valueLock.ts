/**
 * Keeps a change from writing a value that no review has seen. The writer of a cluster is handed out locked, and only
 * the files that run the review unlock it, which a test checks.
 */

import { equalBytes } from '../base/bytes';
import type { EtcdStore } from './etcdStore';
import type { GuardedWrite } from './lostWrite';

const unlockedStores = new WeakMap<EtcdStore, EtcdStore>();

/** Returns a store that can do everything except give a key a different value. */
export function lockValues(store: EtcdStore): EtcdStore {
  const guarded: Pick<EtcdStore, 'put' | 'writeTogether'> = {
    put: async (key, value, options) => {
      requireSameValue({ value, expectedValue: options?.expectedValue });
      return store.put(key, value, options);
    },
    writeTogether: async (writes, options) => {
      writes.forEach(requireSameValue);
      return store.writeTogether(writes, options);
    },
  };
  const locked = new Proxy(store, {
    get: (_store, name) => {
      const member: unknown = Reflect.get(Object.hasOwn(guarded, name) ? guarded : store, name);
      return typeof member === 'function' ? member.bind(store) : member;
    },
  });
  unlockedStores.set(locked, store);
  return locked;
}

export function unlockValues(store: EtcdStore): EtcdStore {
  return unlockedStores.get(store) ?? store;
}

/** A deletion has no value, and a change of the lease writes the stored value again. */
function requireSameValue({ value, expectedValue }: Pick<GuardedWrite, 'value' | 'expectedValue'>): void {
  if (value && !(expectedValue && equalBytes(value, expectedValue))) {
    throw new Error('This change writes a value without a review. Pass it through gateChange.');
  }
}
