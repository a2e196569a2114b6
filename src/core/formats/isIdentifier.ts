/**
 * Returns true for a name that says nothing to a reader: a number, a UUID, a hash, or a generated id such as a ULID.
 */
export function isIdentifier(name: string): boolean {
  return /^(?:\d+|(?=.*\d)[\da-f-]{8,}|(?=(?:.*\d){2})[a-z\d]{16,})$/i.test(name.slice(0, 200));
}
