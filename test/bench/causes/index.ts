/** Scores a build on the recorded incidents: `npm run bench -- causes [SET] [--beside FOLDER]`. */
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { groupBy } from '#core/base/collections';
import { listQuestions, type Question, scoreAnswer } from '#test/support/scoredIncidents';
import { builds } from '#test/support/sideBySide';

function ask(build: string, question: Question) {
  const startedAt = Date.now();
  const { stdout } = spawnSync(process.execPath, [join(build, 'dist/etcdscope.mjs'), ...question.args], {
    encoding: 'utf8',
  });
  return { build, name: question.name, milliseconds: Date.now() - startedAt, ...scoreAnswer(question, stdout) };
}

export function run([only = '']: readonly string[]): void {
  const wanted = listQuestions().filter(({ set }) => set.startsWith(only));
  for (const [set, questions] of groupBy(wanted, each => `${each.set}: ${each.args[0]}`)) {
    // The builds take turns at going first, because the second one finds the recording in the cache.
    const answers = questions.flatMap((question, index) =>
      (index % 2 === 0 ? builds : builds.toReversed()).map(build => ask(build, question)),
    );
    for (const [build, own] of groupBy(answers, each => each.build)) {
      const figures = ['first', 'amongThree', 'rightlyLikely', 'wronglyLikely', 'milliseconds'] as const;
      const sums = Object.fromEntries(
        figures.map(name => [name, own.reduce((sum, each) => sum + Number(each[name]), 0)]),
      );
      const missed = own.filter(each => !each.first || each.wronglyLikely).map(({ name }) => name);
      console.log(JSON.stringify({ set, build, of: own.length, ...sums, missed }));
    }
  }
}
