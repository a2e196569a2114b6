/** The URIs of the keys that a command is saving after its question, so that the file system does not ask again. */
export const confirmedFiles = new Set<string>();
