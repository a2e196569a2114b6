/**
 * The only way from an `EtcdReader` to the store that changes its cluster: `reader[writerKey]`.
 * `test/unit/structure/imports.test.ts` lists the files that may import it.
 */
export const writerKey = Symbol('writer');
