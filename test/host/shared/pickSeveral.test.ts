import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import * as vscode from 'vscode';
import { pickSeveral } from '#vscode/shared/dialogs/pickSeveral';
import { acceptUntilEnd } from '../connections/quickInput';

describe('choosing several items', () => {
  const items = [{ label: 'a', picked: true }, { label: 'b' }, { label: 'c', picked: true }];
  const question = { title: 'Several', placeholder: 'Choose any' };

  it('takes what is selected at first, also if Enter was pressed before the items were listed @packaged', async () => {
    let list = (_items: typeof items): void => {};
    const answer = pickSeveral(
      new Promise<typeof items>(resolve => {
        list = resolve;
      }),
      question,
    );
    // Time for VS Code to show the empty list.
    await sleep(500);
    const enter = vscode.commands.executeCommand('workbench.action.acceptSelectedQuickOpenItem');
    list(items);
    await enter;
    await acceptUntilEnd(answer);
    assert.deepEqual(
      (await answer)?.map(({ label }) => label),
      ['a', 'c'],
    );
  });

  it('returns no item if none is selected', async () => {
    const answer = pickSeveral([{ label: 'a' }], question);
    await acceptUntilEnd(answer);
    assert.deepEqual(await answer, []);
  });
});
