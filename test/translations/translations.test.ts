import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { repositoryRoot } from '#test/support/repositoryRoot';
import { readTranslatedTexts } from '#test/support/translatedTexts';

type Texts = Readonly<Record<string, string>>;

const read = (path: string) => readFileSync(join(repositoryRoot, path), 'utf8');

function textsOfCode(): Texts {
  return Object.fromEntries(readTranslatedTexts(['src', 'media']).map(text => [text, text]));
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
