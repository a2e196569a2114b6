/**
 * Makes the table of the fields by which Kubernetes identifies the elements of a list. They are the markers
 * `+listType=map` and `+listMapKey` in the `.proto` files.
 */

/**
 * @param {readonly import('./kubernetesSources.mjs').Source[]} sources Newest first. The newest one with a field decides.
 * @returns {string} One line for each list: its message, the number of its field, and its keys.
 */
export function makeListKeysTable(sources) {
  const keysByField = new Map();
  for (const { short, proto } of sources.flatMap(({ packages }) => packages)) {
    for (const [message, fields] of proto.messages) {
      for (const [number, { listKeys }] of fields) {
        const field = `${short}.${message} ${number}`;
        keysByField.set(field, keysByField.get(field) ?? listKeys);
      }
    }
  }
  const lines = [...keysByField]
    .filter(([, keys]) => keys.length > 0)
    .map(([field, keys]) => `${field} ${keys.join(' ')}`);
  return lines.sort().join('\n');
}
