/**
 * The only way from an `EtcdReader` to the store that changes its cluster: `reader[writerKey]`.
 * Outside of this module, only `sources/protection/admitChange.ts` imports it, which a test checks.
 */
export const writerKey = Symbol('writer');
