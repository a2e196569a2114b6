import assert from 'node:assert/strict';
import type { ChangeQuestion } from '#capabilities/clusterChange';
import { confirmed } from '#vscode/shared/writes/confirmChange';
import { acceptUntilEnd } from '../connections/quickInput';
import { answering } from '../scriptedDialogs';

describe('a question with more than three choices', () => {
  it('has buttons for the default and the main one, and a list for the others', async function () {
    const choice = (confirmLabel: string): ChangeQuestion => ({ question: 'Restore?', confirmLabel, consequences: [] });
    const question = { ...choice('Main'), alternatives: ['Default', 'Third', 'Fourth'].map(choice) };
    const { result, dialogs } = await answering(this, ['Show More Choices…'], async () => {
      const answer = confirmed<ChangeQuestion>(question);
      await acceptUntilEnd(answer);
      return answer;
    });
    assert.deepEqual(dialogs[0]?.choices, ['Default', 'Main', 'Show More Choices…']);
    assert.equal(result?.confirmLabel, 'Third');
  });
});
