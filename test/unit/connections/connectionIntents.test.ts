import assert from 'node:assert/strict';
import { MemoryReader } from '#test/support/memoryReader';
import { editorStorage, memoryStorage } from '#test/support/memoryStorage';
import { readerSource } from '#test/support/sources';
import { storedIntents, storeIntents } from '#vscode/shared/connections/connectionIntents';
import { ConnectionManager } from '#vscode/shared/connections/connectionManager';

const configurations = ['used', 'closed', 'new'].map(id => ({ id, name: id, endpoints: [] }));

/** The connections of one window; the memory is that of the workspace. */
function openWindow(memory: ReturnType<typeof memoryStorage>): ConnectionManager {
  const open = async () => ({ source: readerSource(new MemoryReader([])), close: () => undefined });
  const log = { info: () => undefined, error: () => undefined };
  const manager = new ConnectionManager(open, log, storedIntents(editorStorage(memory)));
  manager.onDidChangeState(() => void storeIntents(editorStorage(memory), manager.all));
  manager.setConfigurations(configurations);
  return manager;
}

describe('what the user last did with a connection', () => {
  it('is known in the next window', async () => {
    const memory = memoryStorage();
    const first = openWindow(memory);
    await first.connect('used');
    await first.connect('closed');
    await first.disconnect('closed');
    // A window that closes disconnects as well, which is not what the user did.
    first.dispose();
    const second = openWindow(memory);
    assert.deepEqual(
      second.all.map(({ state, intent }) => [state.kind, intent]),
      [
        ['disconnected', 'open'],
        ['disconnected', 'closed'],
        ['disconnected', undefined],
      ],
    );
  });

  it('is unknown if something else is stored', async () => {
    const memory = memoryStorage();
    for (const stored of [undefined, 'open', ['open'], { a: 'yes' }, { a: { b: 1 } }, {}]) {
      await memory.update('connectionIntents', stored);
      assert.deepEqual(['a', 'constructor'].map(storedIntents(editorStorage(memory))), [undefined, undefined]);
    }
  });
});
