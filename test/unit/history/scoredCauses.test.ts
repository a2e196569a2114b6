import assert from 'node:assert/strict';
import { runCommandLine } from '#test/support/commandLine';
import { listQuestions, scoreAnswer } from '#test/support/scoredIncidents';

describe('an incident that was staged without knowledge of the code @slow', function () {
  this.timeout(60_000);

  for (const question of listQuestions().filter(({ victim }) => victim)) {
    it(`has its cause first, and no other as likely: ${question.args[0]} ${question.name}`, async () => {
      const { first, wronglyLikely } = scoreAnswer(question, (await runCommandLine(question.args)).stdout);
      assert.deepEqual({ first, wronglyLikely }, { first: true, wronglyLikely: false });
    });
  }
});
