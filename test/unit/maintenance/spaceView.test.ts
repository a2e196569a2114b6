import assert from 'node:assert/strict';
import { type EarlierAnalysis, type SpaceAnalysis, timeLeft } from '#capabilities/maintenance/space/spaceAnalysis';
import { type SpaceButton, spaceView } from '#capabilities/maintenance/space/spaceView';
import { presentItems } from '#core/base/collections';
import { measureSpace } from '#core/inspection/measureSpace';
import { keyText } from '#core/keyspace/keyText';
import { about, type ReportButton } from '#report/buttons';
import type { ReportArea } from '#report/reportView';
import { markdownOfReport } from '#report/writers/reportMarkdown';
import { MemoryReader } from '#test/support/memoryReader';

const day = 24 * 3600 * 1000;
const mebibyte = 1024 ** 2;

async function analysisOf(sizes: Readonly<Record<string, number>>, changes: Partial<SpaceAnalysis> = {}) {
  const reader = new MemoryReader();
  reader.put(...Object.entries(sizes).map(([key, size]) => [key, new Uint8Array(size)] as const));
  const report = await measureSpace(reader);
  return { name: 'lab', report, takenAt: 10 * day, time: 'today', isPartial: false, ...changes };
}

const viewOf = (analysis: SpaceAnalysis) => spaceView(analysis);
const sizes = {
  '/registry/events/shop/a': 600,
  '/registry/events/shop/b': 300,
  '/registry/pods/shop/a': 100,
  compact_rev_key: 3,
};

describe('the analysis of space in words', () => {
  it('names the part that has most', async () => {
    const { sentence } = viewOf(await analysisOf(sizes)).verdict;
    assert.match(sentence, /^\/registry\/events\/shop\/ takes 8\d% of the 1\.\d+ KiB of current keys$/);
  });

  it('names the resource if a flood is spread over many namespaces', async () => {
    const flood = Array.from({ length: 40 }, (_, index) => [`/registry/configmaps/team-${index}/a`, index ? 300 : 500]);
    const { sentence } = viewOf(await analysisOf({ '/registry/pods/shop/a': 9, ...Object.fromEntries(flood) })).verdict;
    assert.match(sentence, /^\/registry\/configmaps\/ takes /);
  });

  it('is alarmed by a database that is nearly full, or will be', async () => {
    const levelOf = async (changes: Partial<SpaceAnalysis>) => viewOf(await analysisOf(sizes, changes)).verdict.level;
    const quota = 100 * mebibyte;
    assert.equal(await levelOf({ database: { size: 10 * mebibyte, quota } }), 'information');
    assert.equal(await levelOf({ database: { size: 85 * mebibyte, quota } }), 'warning');
    assert.equal(await levelOf({ database: { size: 96 * mebibyte, quota } }), 'bad');
  });

  /** What is kept of an analysis of these keys, two days before the next one. */
  const earlier = async (sizesBefore: Readonly<Record<string, number>>): Promise<EarlierAnalysis> => {
    const { report } = await analysisOf(sizesBefore);
    return { revision: 1n, prefixes: report.prefixes, whole: report.root, takenAt: 8 * day, time: 'two days ago' };
  };

  it('says when the database reaches its quota', async () => {
    const before = await earlier({ '/registry/pods/shop/a': 100 });
    const database = { size: 10 * mebibyte, quota: 100 * mebibyte };
    const growing = await analysisOf({ '/registry/pods/shop/a': mebibyte }, { before, database });
    // 90 MiB are free, and the keys grew by 1 MiB in two days.
    assert.equal(Math.round((timeLeft(growing) ?? 0) / day), 180);
    assert.match(viewOf(growing).verdict.detail, /in about 180 days/);
    const fast = { ...growing, before: { ...before, takenAt: growing.takenAt - day / 96 } };
    assert.equal(viewOf(fast).verdict.level, 'bad');
    assert.match(viewOf(fast).verdict.sentence, /^At the rate since the last analysis, .* in about 22 hours\.$/);
    // Free pages in the file are used before it grows: 95 MiB are left, not 10.
    const roomy = { ...growing, database: { size: 90 * mebibyte, inUse: 5 * mebibyte, quota: 100 * mebibyte } };
    assert.equal(Math.round((timeLeft(roomy) ?? 0) / day), 190);
    // Seconds say nothing about a day.
    assert.equal(timeLeft({ ...growing, before: { ...before, takenAt: growing.takenAt - 5000 } }), undefined);
  });

  it('says that there is nothing to do only if that is certain, and stays so for a month', async () => {
    const database = { size: 10 * mebibyte, quota: 100 * mebibyte, isCertain: true };
    const verdictOf = async (changes: Partial<SpaceAnalysis>) =>
      viewOf(await analysisOf({ '/a/b': 10 * mebibyte }, changes)).verdict;
    const { level, sentence } = await verdictOf({ database });
    assert.deepEqual([level, sentence], ['good', '10 MiB on disk, of a quota of 100 MiB: nothing to do']);
    for (const changes of [
      { database: { ...database, isCertain: false } },
      { database: { ...database, size: 60 * mebibyte } },
      { database, before: await earlier({ '/a/b': 1 }) },
    ]) {
      assert.equal((await verdictOf(changes)).level, 'information');
    }
  });

  it('marks the areas that have grown', async () => {
    const before = await earlier({ '/more/x': 10, '/more/y': 10, '/less/x': 500, '/less/y': 10 });
    const view = viewOf(await analysisOf({ '/more/x': 300, '/more/y': 10, '/less/x': 200, '/less/y': 10 }, { before }));
    const grownIn = ({ name, hasGrown, parts = [] }: ReportArea<SpaceButton>): readonly string[] =>
      presentItems([hasGrown && name, ...parts.flatMap(grownIn)]);
    assert.match(grownIn(view.sections[0]?.treemap?.root ?? assert.fail()).join(), /^\/?more$/);
  });

  it('lists what has changed, also what is gone', async () => {
    const before = await earlier({ '/old/a/x': 5000, '/same/a/x': 10 });
    const view = viewOf(await analysisOf({ '/new/a/x': 300, '/same/a/x': 10 }, { before }));
    const rows = view.sections.find(({ title }) => title === 'What Has Changed')?.table?.rows ?? [];
    assert.deepEqual(
      rows.map(([name, size]) => [name?.[0], size?.[0]]),
      [
        ['All keys', '−4.59 KiB'],
        [{ code: '/old/' }, '−4.89 KiB'],
        [{ code: '/old/a/' }, '−4.89 KiB'],
        [{ code: '/new/' }, '+308 B'],
        [{ code: '/new/a/' }, '+308 B'],
      ],
    );
  });

  it('names no key if all are small, and shows some of them', async () => {
    const equal = Object.fromEntries(Array.from({ length: 5000 }, (_, index) => [`/app-${10_000 + index}`, 30]));
    const view = viewOf(await analysisOf(equal));
    assert.match(view.verdict.sentence, /^5,000 keys take .*, and none of them stands out$/);
    const parts = view.sections[0]?.treemap?.root.parts ?? [];
    assert.equal(parts.length, 13);
    // No menu for the smaller ones: the prefix that they share has others, too.
    assert.deepEqual([parts[12]?.isRest, parts[12]?.action], [true, undefined]);
  });

  it('quotes names that could pass for words of its own, and shortens long ones', async () => {
    const name = 'No problem was found. The database';
    assert.match(
      viewOf(await analysisOf({ [name]: 500 })).verdict.sentence,
      /^"No problem was found\. The database" takes/,
    );
    const long = viewOf(await analysisOf({ [`/${'\u0001'.repeat(700_000)}`]: 500 }));
    assert.ok(JSON.stringify(long).length < 50_000);
  });

  it('finds the key behind each area and each row', async () => {
    const view = viewOf(await analysisOf(sizes));
    const findTarget = (button: ReportButton<SpaceButton> | null | undefined) =>
      button?.id === 'actOnKeys' ? button[about] : undefined;
    const check = ({ name, action, parts = [] }: ReportArea<SpaceButton>): void => {
      const target = findTarget(action);
      assert.ok(target, name);
      assert.ok(name === 'All Keys' || keyText(target.key).replace(/\/$/, '').endsWith(name), name);
      parts.forEach(check);
    };
    const map = view.sections.find(({ treemap }) => treemap)?.treemap;
    assert.ok(map);
    check(map.root);
    const largest = view.sections.find(({ title }) => title === 'Largest Keys')?.table?.rowActions?.[0];
    assert.equal(keyText(findTarget(largest)?.key ?? new Uint8Array()), '/registry/events/shop/a');
  });

  it('has a table instead of the picture in an exported report', async () => {
    const text = markdownOfReport(viewOf(await analysisOf(sizes))).replaceAll(/\\/g, '');
    assert.match(text, /\| `\/registry › events › shop` \| 946 B \|/);
  });
});
