/**
 * The subjects whose commands write, or read a whole keyspace. They load together, because each target of `import()` takes one of the
 * 100 files of the package, and the short commands start faster if more of those remain for shared code.
 */
export * from './access';
export * from './backups';
export * from './encryption';
export * from './export';
export * from './keys';
export * from './maintenance';
export * from './recovery';
export * from './values';
