import assert from 'node:assert/strict';
import { bytesFromText } from '#core/base/bytes';
import { fillPlaceholders, hideSecrets } from '#core/folders/secretPlaceholders';
import { seededRandom } from '#test/support/seededRandom';

const key = bytesFromText('/app/config');

function edit(stored: string, change: (file: string) => string): string {
  const file = Buffer.from(hideSecrets(key, bytesFromText(stored), undefined)?.content ?? stored).toString();
  const filled = fillPlaceholders(
    key,
    { content: bytesFromText(change(file)), stored: bytesFromText(stored) },
    undefined,
  );
  return typeof filled === 'string' ? filled : Buffer.from(filled).toString();
}

describe('the placeholders of a file', () => {
  it('bring back the secret as it was written, with its comments', () => {
    for (const stored of [
      "max: 1\n# was hunter1\npassword: 'hunter2' # rotate\n",
      'max: 1\ndb:\n  password: |\n    hunter2\n    more\n  port: 5\n',
      'max = 1\n[db]\npassword = "hun\\u0074er2"\n',
      'max=1\ndb.password=hunter2\n',
      '\ufeff{"max": 1, "pin_password": 123456, "url": "postgres://u:hunter2@db/shop"}',
    ]) {
      const seen = (file: string) => {
        assert.doesNotMatch(file, /hun|123456/);
        return file.replace('1', '7');
      };
      assert.equal(edit(stored, seen), stored.replace('1', '7'));
    }
  });

  it('are refused under a different name, and inside a new text', () => {
    const stored = '{"password":"hunter2"}';
    assert.equal(
      edit(stored, file => file.replace('password', 'note')),
      'noValue',
    );
    assert.equal(
      edit(stored, file => file.replace('(', 'x(')),
      'editedPlaceholder',
    );
    assert.equal(
      edit('{"args":["--password","first-1","--token","other-2"]}', file =>
        file.replace(/password(.*)token/, 'token$1password'),
      ),
      'movedElement',
    );
  });

  it('never give an element of a list the secret of a different one', () => {
    const { below } = seededRandom(3);
    let accepted = 0;
    for (let round = 0; round < 500; round++) {
      const label = ['name', 'host'][below(2)] ?? '';
      const stored = Array.from({ length: 1 + below(4) }, (_, id) => ({
        [label]: `n${id}`,
        port: below(2),
        password: `word-${id}`,
      }));
      const filled = edit(JSON.stringify(stored), file => {
        const list = JSON.parse(file);
        for (let steps = 1 + below(2); steps > 0; steps--) {
          const [taken] = list.splice(below(list.length), 1);
          const next = [[], [taken], [{ ...taken, port: 9 }], [taken, { [label]: 'new' }]][below(4)] ?? [];
          if (taken) {
            list.splice(below(list.length + 1), 0, ...next);
          }
        }
        return JSON.stringify(list);
      });
      for (const each of filled.startsWith('[') ? JSON.parse(filled) : []) {
        assert.equal(each.password, each[label] === 'new' ? undefined : `word-${each[label].slice(1)}`, filled);
        accepted++;
      }
    }
    assert.ok(accepted > 200, String(accepted));
  });
});
