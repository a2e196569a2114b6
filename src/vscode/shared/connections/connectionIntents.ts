import { oneOf } from '#core/base/shape';
import type { EditorStorage } from '../editorStorage';
import type { Connection, ConnectionIntent } from './connection';

const intentsIn = (storage: EditorStorage) => storage.map('connectionIntents', oneOf('open', 'closed'));

/** Reads what the user last did with each connection of the workspace. */
export function storedIntents(storage: EditorStorage): (id: string) => ConnectionIntent | undefined {
  const stored = intentsIn(storage).read();
  return id => stored.get(id);
}

/** Stores the intents for the next window. Those of removed connections are dropped. */
export function storeIntents(storage: EditorStorage, connections: readonly Connection[]): Thenable<void> {
  const intents = connections.flatMap(({ configuration: { id }, intent }) => (intent ? [[id, intent] as const] : []));
  return intentsIn(storage).write(new Map(intents));
}
