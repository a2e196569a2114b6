import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { mergeText } from '#core/values/mergeText';
import { editFile, fileFormats, generateFile, parseFile, writeFile } from '#test/support/configurationFiles';
import { seededRandom } from '#test/support/seededRandom';

type Fields = ReadonlyMap<string, string>;

/** Returns the text of a merge that needs no question. */
function mergeSilently(before: string, mine: string, theirs: string): string | undefined {
  const merged = mergeText(before, mine, theirs);
  return 'text' in merged && merged.conflicts.length === 0 && !merged.lineConflicts ? merged.text : undefined;
}

function listChanged(before: Fields, after: Fields): readonly string[] {
  return [...new Set([...before.keys(), ...after.keys()])].filter(name => before.get(name) !== after.get(name));
}

/** Returns the fields with the changes of both; undefined if both have given a field different values. */
function combine(before: Fields, mine: Fields, theirs: Fields): Fields | undefined {
  const ofTheirs = listChanged(before, theirs);
  const combined = new Map(theirs);
  for (const name of listChanged(before, mine)) {
    const value = mine.get(name);
    if (ofTheirs.includes(name) && theirs.get(name) !== value) {
      return undefined;
    }
    if (value === undefined) {
      combined.delete(name);
    } else {
      combined.set(name, value);
    }
  }
  return combined;
}

describe('the merge of a text', () => {
  let folder: string;
  before(() => {
    folder = mkdtempSync(join(tmpdir(), 'etcdscope-merge-'));
  });
  after(() => rmSync(folder, { recursive: true }));

  function mergeWithGit(before: string, mine: string, theirs: string): string | undefined {
    for (const [name, text] of Object.entries({ before, mine, theirs })) {
      writeFileSync(join(folder, name), text);
    }
    const args = ['merge-file', '--stdout', 'mine', 'before', 'theirs'];
    const { status, stdout, error } = spawnSync('git', args, { cwd: folder, encoding: 'utf8' });
    assert.ifError(error);
    return status === 0 ? stdout : undefined;
  }

  for (const format of fileFormats) {
    it(`succeeds for ${format} wherever that of git is right, and never loses an edit`, function () {
      this.timeout(600_000);
      const pairs = Number(process.env.ETCDSCOPE_MERGED_PAIRS ?? 300);
      const counts = { merged: 0, asked: 0 };
      for (let seed = 1; seed <= pairs; seed++) {
        const random = seededRandom(seed);
        const file = generateFile(random);
        const files = [file, editFile(random, file, 'me'), editFile(random, file, 'them')];
        const [before = '', mine = '', theirs = ''] = files.map(each => writeFile(format, each));
        const parse = (text: string) => parseFile(format, text) ?? assert.fail(text);
        const expected = combine(parse(before), parse(mine), parse(theirs));
        const ours = mergeSilently(before, mine, theirs);
        const facts = JSON.stringify({ seed, before, mine, theirs, ours });
        counts[ours === undefined ? 'asked' : 'merged']++;
        if (ours === undefined) {
          const ofGit = mergeWithGit(before, mine, theirs);
          const fields = ofGit === undefined ? undefined : parseFile(format, ofGit);
          const isRight =
            expected && fields && listChanged(expected, fields).length === 0 && !hasNameTwice(ofGit ?? '');
          assert.ok(!isRight, `only git merges ${facts}`);
        } else {
          assert.deepEqual(parseFile(format, ours), expected, facts);
          for (const comment of `${mine}\n${theirs}`.match(/# note of \w+/g) ?? []) {
            assert.ok(ours.includes(comment), `${comment} is lost in ${facts}`);
          }
        }
      }
      assert.ok(counts.merged > pairs / 2 && counts.asked > pairs / 20, JSON.stringify(counts));
    });
  }

  /** In a properties file, a name that both have added is valid twice. */
  function hasNameTwice(text: string): boolean {
    const names = text.match(/^\w+\.\w+(?==)/gm) ?? [];
    return new Set(names).size < names.length;
  }

  it('keeps comments and layout, and merges neighboring lines', () => {
    const file = (min: number, max: number) => `pool:   # of the database\r\n    min: ${min}\r\n    max:  ${max}`;
    assert.equal(mergeSilently(file(1, 5), file(2, 5), file(1, 9)), file(2, 9));
  });

  it('names the field that both have changed, and keeps the other changes of both', () => {
    const file = (max: number, level: string) => `pool:\n  max: ${max}\nlevel: ${level}\n`;
    assert.deepEqual(mergeText(file(1, 'info'), file(2, 'info'), file(3, 'debug')), {
      text: file(2, 'debug'),
      conflicts: ['pool.max'],
    });
  });

  it('names the line that both have changed in a text without fields', () => {
    assert.deepEqual(mergeText('listen 80;\nroot /a;\n', 'listen 80;\nroot /b;\n', 'listen 81;\nroot /c;\n'), {
      text: 'listen 81;\nroot /b;\n',
      conflicts: [],
      lineConflicts: { overlaps: [{ line: 2, kind: 'line' }], discarded: [] },
    });
  });

  it('asks if both have added the same field in different places', () => {
    for (const separator of [': ', ' = ', '=x']) {
      const file = (...names: readonly string[]) => names.map(name => `${name[0]}${separator}${name[1]}\n`).join('');
      const merged = mergeText(file('a1', 'b1'), file('c1', 'a1', 'b1'), file('a1', 'b1', 'c2'));
      assert.deepEqual(merged, { reason: 'sameField', fields: ['c'] }, separator);
    }
  });

  it('asks if the result no longer parses', () => {
    const before = 'a: &x 1\nb: 2\nc: 3\nd: 4\n';
    assert.deepEqual(mergeText(before, before.replace('&x ', ''), `${before}e: *x\n`), { reason: 'broken' });
  });

  it('asks if a new field would end up in a different section', () => {
    const before = '[a]\nx = 1\ny = 1\nz = 1\n';
    const merged = mergeText(before, `${before}w = 1\n`, before.replace('y =', '[b]\ny ='));
    assert.deepEqual(merged, { reason: 'sameField', fields: ['a.w', 'b.w'] });
  });

  it('does not give the line of a removed element to the element before it', () => {
    const first = 'servers:\n  - host: a\n';
    const merged = mergeText(`${first}  - host: b\n`, `${first}  - host: b\n    weight: 5\n`, first);
    assert.deepEqual('text' in merged && merged.lineConflicts?.overlaps, [{ line: 3, kind: 'block' }]);
  });

  const blockFormats: Readonly<Record<string, (name: string, access: string, size: number) => string>> = {
    nginx: (name, access, size) =>
      `location /${name} {\n  gzip on;\n  size ${size};\n  log off;\n  ${access} all;\n  cache on;\n}\n`,
    'a list of YAML': (name, access, size) =>
      `- job: ${name}\n  gzip: on\n  size: ${size}\n  log: off\n  access: ${access}\n  cache: on\n`,
    'tables of TOML': (name, access, size) =>
      `[[input]]\ngzip = 1\nname = "${name}"\nsize = ${size}\nlog = 0\naccess = "${access}"\ncache = 1\n`,
  };

  for (const [format, writeBlock] of Object.entries(blockFormats)) {
    it(`never moves an edit into a different block of ${format}`, () => {
      const write = (names: readonly string[], denied = '', larger = '') =>
        names.map(name => writeBlock(name, name === denied ? 'deny' : 'allow', name === larger ? 2 : 1)).join('');
      const names = ['a', 'b', 'c'];
      for (const others of ['bac', 'cba', 'bca', 'bcd', 'adc', 'dabc', 'abcd', 'ac', 'abc'].map(each => [...each])) {
        for (const denied of names) {
          const edits = [write(names, denied), write(others, '', 'c')] as const;
          for (const merged of [
            mergeSilently(write(names), ...edits),
            mergeSilently(write(names), edits[1], edits[0]),
          ]) {
            const isRight = merged === write(others, denied, 'c') && others.includes(denied);
            assert.ok(isRight || (merged === undefined && others.join('') !== 'abc'), `${others} ${denied}: ${merged}`);
          }
        }
      }
    });
  }

  it('offers both additions if both have appended a line', () => {
    assert.deepEqual(mergeText('a=1\nb=2', 'a=1\nb=2\nm=1', 'a=9\nb=2\nt=1'), {
      text: 'a=9\nb=2\nt=1\nm=1',
      conflicts: [],
      lineConflicts: { overlaps: [{ line: 3, kind: 'additions' }], discarded: [] },
    });
  });

  it('names the fields of the other client that the lines of the user would discard', () => {
    const file = (max: number, min: number) => `pool: {max: ${max}, min: ${min}}\nlevel: info\n`;
    assert.deepEqual(mergeText(file(50, 5), file(80, 5), file(60, 6)), {
      text: file(80, 5),
      conflicts: ['pool.max'],
      lineConflicts: { overlaps: [{ line: 1, kind: 'line' }], discarded: ['pool.min'] },
    });
  });
});
