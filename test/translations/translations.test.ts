import assert from 'node:assert/strict';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { runInNewContext } from 'node:vm';
import { repositoryRoot } from '#test/support/repositoryRoot';

type Texts = Readonly<Record<string, string>>;

const read = (path: string) => readFileSync(join(repositoryRoot, path), 'utf8');

/**
 * Returns the first argument of every `l10n.t`, in the order of the files, so that a translator finds related texts
 * together.
 */
function textsOfCode(): Texts {
  const files = ['src', 'media'].flatMap(folder =>
    readdirSync(join(repositoryRoot, folder), { recursive: true, encoding: 'utf8' }).map(name => join(folder, name)),
  );
  const texts = files
    .filter(name => name.endsWith('.ts'))
    .sort()
    .flatMap(name =>
      [...read(name).matchAll(/l10n\.t\(\s*('(?:[^'\\]|\\.)*'|"(?:[^"\\]|\\.)*")?/g)].map(([, literal]) => {
        assert.ok(literal, `${name} passes something else than a string literal to l10n.t`);
        return literal;
      }),
    );
  return Object.fromEntries((runInNewContext(`[${texts.join()}]`) as string[]).map(text => [text, text]));
}

/** What a translation must keep: its places for values, its icons and the targets of its links. */
function fixedParts(text: string): readonly string[] {
  return [...new Set(text.match(/\{\w+\}|\$\([\w~-]+\)|\]\([^)]+\)/g))].sort();
}

describe('the translations', () => {
  const sources = [
    { file: 'l10n/bundle.l10n.zh-cn.json', english: textsOfCode() },
    { file: 'package.nls.zh-cn.json', english: JSON.parse(read('package.nls.json')) as Texts },
  ];
  for (const { file, english } of sources) {
    it(`in ${file} are complete, and none is outdated`, () => {
      const keys = Object.keys(english);
      if (process.env.ETCDSCOPE_UPDATE) {
        const before: Texts = JSON.parse(read(file));
        const after = Object.fromEntries(keys.map(key => [key, before[key] ?? '']));
        writeFileSync(join(repositoryRoot, file), `${JSON.stringify(after, undefined, 2)}\n`);
      }
      const translated: Texts = JSON.parse(read(file));
      assert.deepEqual(
        {
          missing: keys.filter(key => !translated[key]),
          outdated: Object.keys(translated).filter(key => !(key in english)),
        },
        { missing: [], outdated: [] },
        '`npm test -- translations --update` removes outdated texts, and adds missing ones with an empty translation',
      );
    });

    // Only a missing one falls back to English.
    it(`in ${file} are not empty, and keep their placeholders and links`, () => {
      const broken = Object.entries(JSON.parse(read(file)) as Texts).filter(
        ([key, text]) =>
          key in english && (text === '' || String(fixedParts(text)) !== String(fixedParts(english[key] ?? ''))),
      );
      assert.deepEqual(broken, []);
    });
  }
});
