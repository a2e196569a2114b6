import assert from 'node:assert/strict';
import { eventually } from '#test/support/eventually';
import { RedrawQueue } from '#vscode/browse/redrawQueue';

describe('the updates of the tree', () => {
  it('reach VS Code with pauses, because it draws none during a steady stream', async () => {
    const updates: string[] = [];
    const queue = new RedrawQueue<string>(rows => updates.push(rows.join('')));
    for (const row of 'abcb') {
      queue.add([row]);
    }
    assert.deepEqual(updates, ['a']);
    await eventually('the second update', () => assert.deepEqual(updates, ['a', 'bc']));
    queue.add(['d']);
    queue.flush();
    assert.deepEqual(updates, ['a', 'bc', 'd']);
    queue.dispose();
  });
});
