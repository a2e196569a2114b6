/** The names of the files of etcdscope in a repository. */

/** Says that a folder has a file for each key of a prefix. */
export const markerName = '.etcdscope-folder.json';

/** Has the environments of a repository, and what differs between them on purpose. */
export const projectFileName = '.etcdscope.json';
