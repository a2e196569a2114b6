/**
 * The subjects whose commands write, or read a whole keyspace. They load together, because each target of `import()`
 * splits the shared code into more files, and the short commands start faster with fewer.
 */
export * from './access';
export * from './backups';
export * from './encryption';
export * from './export';
export * from './keys';
export * from './maintenance';
export * from './recovery';
export * from './values';
