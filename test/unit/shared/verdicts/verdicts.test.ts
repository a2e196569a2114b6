/**
 * A verdict covers only what was examined. The functions behind the reports run over every situation with everything
 * that can be missing from their facts. `verdicts.md` lists what they say: `npm test -- unit --update` renews it.
 */
import assert from 'node:assert/strict';
import type { ReportView } from '#report/reportView';
import { goodIfSeen } from '#report/verdict';
import { assertGolden } from '#test/support/goldenFile';
import * as clusterSubjects from './clusterSubjects';
import * as keySubjects from './keySubjects';
import type { Subject } from './subject';

const subjects: readonly Subject[] = [...Object.values(clusterSubjects), ...Object.values(keySubjects)];

const everythingSeen: ReadonlySet<string> = new Set();

/** What must not be said of keys that nobody could read. */
const deniesAll = /^There are no .* here$/;
const hidesKeys: ReadonlySet<string> = new Set([
  'a part of the file',
  'keys that the user may not read',
  'the objects of other API servers',
]);

/** Returns the rows of a subject: each verdict once for a situation, with all that can be missing behind it. */
async function rowsOf({ title, situations, gaps, verdictOf }: Subject): Promise<string> {
  const rows: string[] = [];
  for (const situation of situations) {
    const unseen = new Map<string, string[]>();
    for (const gap of [undefined, ...gaps]) {
      const { level, sentence } = await verdictOf(situation, gap === undefined ? everythingSeen : new Set([gap]));
      const verdict = `${level} | ${sentence.replaceAll('|', '\\|')}`;
      unseen.set(verdict, [...(unseen.get(verdict) ?? []), gap ?? 'nothing']);
    }
    for (const [verdict, missing] of unseen) {
      rows.push(`| ${situation} | ${missing.join('; ')} | ${verdict} |`);
    }
  }
  return [`## ${title}`, '', '| Situation | Not seen | Level | Verdict |', '|---|---|---|---|', ...rows].join('\n');
}

describe('a verdict', function () {
  this.timeout(60_000);

  for (const { title, situations, gaps, beyond = {}, verdictOf } of subjects) {
    it(`is good only if everything that it speaks of was seen: ${title}`, async () => {
      const essential = gaps.filter(gap => !(gap in beyond));
      for (const [index, situation] of situations.entries()) {
        for (const first of essential) {
          // Two of them can hide each other where all is well.
          for (const second of index === 0 ? gaps : [first]) {
            const { level, sentence } = await verdictOf(situation, new Set([first, second]));
            const facts = `${situation}, without ${first} and ${second}: ${sentence}`;
            assert.notEqual(level, 'good', facts);
            assert.ok(!deniesAll.test(sentence) || !hidesKeys.has(first), facts);
          }
        }
      }
    });
  }

  it('does not compile as a good one without a condition', () => {
    const good = { sentence: 'All is well', detail: '' };
    const otherwise = { level: 'information', sentence: 'A part is well', detail: '' } as const;
    // @ts-expect-error It does not say what it has seen.
    const written: ReportView['verdict'] = { ...good, level: 'good' };
    // @ts-expect-error A constant has seen nothing.
    goodIfSeen(true, good, otherwise);
    assert.deepEqual(
      [true, false].map(isAllSeen => goodIfSeen(isAllSeen, good, otherwise)),
      [written, otherwise],
    );
  });

  it('is in the list, with what was not seen', async () => {
    const parts: string[] = [];
    for (const subject of subjects) {
      parts.push(await rowsOf(subject));
    }
    const text = `# What each verdict has seen\n\nMade by \`verdicts.test.ts\`.\n\n${parts.join('\n\n')}\n`;
    assertGolden('test/unit/shared/verdicts/verdicts.md', text);
  });
});
