import assert from 'node:assert/strict';
import { hideCredentials, withoutUrlCredentials } from '#core/secrets/internal/hideCredentials';
import { datastoreErrors, hostileMessages, leak, ordinaryMessages } from '#test/support/hostileMessages';

describe('hideCredentials', () => {
  const leaksIn = (texts: readonly string[]) =>
    texts.map(text => hideCredentials(text)).filter(text => leak.test(text));

  it('hides every part of each credential', () => {
    assert.deepEqual(
      hostileMessages.filter(message => !leak.test(message)),
      [],
    );
    assert.deepEqual(leaksIn(hostileMessages), []);
  });

  it('hides them inside of other text, and in quoted strings', () => {
    const wrappers = [
      (text: string) => `Error: sync failed: ${text} (retrying)`,
      (text: string) => `level=error msg=${JSON.stringify(text)} try=2`,
      (text: string) => JSON.stringify({ log: JSON.stringify({ error: text }) }),
    ];
    assert.deepEqual(leaksIn(wrappers.flatMap(wrap => hostileMessages.map(wrap))), []);
  });

  it('hides a password with any printable character', () => {
    const characters = Array.from({ length: 95 }, (_, index) => String.fromCharCode(32 + index));
    const passwords = characters.flatMap(each => [`Summer${each}leak`, `${each}leak`, `no${each}${each}leak`]);
    const forms = [
      (password: string) => `DB_PASSWORD="${password}" is wrong`,
      (password: string) => JSON.stringify({ password, user: 'app' }),
      (password: string) => `{User:app Password:${password}}`,
      (password: string) => `cannot reach postgres://app:${password}@db/shop`,
      (password: string) => `cannot reach app:x${password}@tcp(db)/shop`,
    ];
    assert.deepEqual(leaksIn(forms.flatMap(form => passwords.map(form))), []);
  });

  it('leaves ordinary messages as they are', () => {
    assert.deepEqual(
      ordinaryMessages.map(message => hideCredentials(message)),
      ordinaryMessages,
    );
  });

  it('keeps what cannot be a part of the credential', () => {
    const cases = [
      ['login failed: password=a&bc', 'login failed: password=(hidden)'],
      ['login failed: password=fail', 'login failed: password=(hidden)'],
      ['DB_PASSWORD="a b" is too short', 'DB_PASSWORD="(hidden)" is too short'],
      ['postgres://app:a#b@db/shop is down', 'postgres://app:(hidden)@db/shop is down'],
      ['password=a b: connection refused', 'password=(hidden) connection refused'],
      [datastoreErrors[0] ?? '', 'parse "postgres://(hidden)": invalid port "(hidden)" after host'],
    ] as const;
    for (const [message, shown] of cases) {
      assert.equal(hideCredentials(message), shown);
    }
  });
});

describe('withoutUrlCredentials', () => {
  it('leaves the addresses of a list, also in JSON', () => {
    assert.equal(
      withoutUrlCredentials(
        '{"urls":"https://a:b@c/d@one:2380,https://e@two:2380,https://three:2380","unit":"etcd@1"}',
      ),
      '{"urls":"https://one:2380,https://two:2380,https://three:2380","unit":"etcd@1"}',
    );
  });
});
