import type * as vscode from 'vscode';
import { isRecord } from '#core/base/collections';
import type { Connection, ConnectionIntent } from './connection';

const memoryKey = 'connectionIntents';

/** Reads what the user last did with each connection of the workspace. */
export function storedIntents(memory: Pick<vscode.Memento, 'get'>): (id: string) => ConnectionIntent | undefined {
  const stored = memory.get<unknown>(memoryKey);
  return id => {
    const intent = isRecord(stored) ? stored[id] : undefined;
    return intent === 'open' || intent === 'closed' ? intent : undefined;
  };
}

/** Stores the intents for the next window. Those of removed connections are dropped. */
export function storeIntents(
  memory: Pick<vscode.Memento, 'update'>,
  connections: readonly Connection[],
): Thenable<void> {
  const intents = connections.map(({ configuration: { id }, intent }) => [id, intent]);
  return memory.update(memoryKey, Object.fromEntries(intents));
}
