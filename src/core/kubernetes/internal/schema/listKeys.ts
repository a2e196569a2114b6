import type { FieldType, MessageType } from '../../schema';
import { listKeysText } from './listKeys.generated';

let keysByField: ReadonlyMap<string, readonly string[]> | undefined;

function readTable(): ReadonlyMap<string, readonly string[]> {
  const rows = listKeysText.split('\n').map(line => line.split(' '));
  return new Map(rows.map(([message, number, ...keys]) => [`${message} ${number}`, keys]));
}

/** Returns the fields that identify an element of a list; undefined if Kubernetes treats the list as a whole. */
export function findListKeys(message: MessageType, field: FieldType): readonly string[] | undefined {
  keysByField ??= readTable();
  if (message.fields[field.number] === field) {
    return keysByField.get(`${message.name} ${field.number}`);
  }
  const inline = message.fields.flatMap(each => (each?.isInline && each.message) || []);
  return inline.map(each => findListKeys(each, field)).find(Boolean);
}
