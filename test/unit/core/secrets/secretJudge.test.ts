import assert from 'node:assert/strict';
import { generateKeyPairSync } from 'node:crypto';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { Concealer } from '#capabilities/concealer';
import { bytesFromText } from '#core/base/bytes';
import { prefixRange } from '#core/base/keyRange';
import type { JsonValue } from '#core/formats/json';
import { keyText } from '#core/keyspace/keyText';
import { registryPrefixes } from '#core/kubernetes/registryPath';
import { SecretCopies } from '#core/secrets/internal/secretCopies';
import { decodeValue } from '#core/values/decodeValue';
import { describeChange, describeDecryptedChange } from '#core/values/describeChange';
import { textOfReport } from '#report/writers/reportText';
import { openFileSource } from '#sources/openFileSource';
import { storedKeys } from '#test/support/kubernetesA';
import { repositoryRoot } from '#test/support/repositoryRoot';

/** It does not look random, so only a name or a format can mark it. */
const secret = 'swordfish';
const base64 = (content: string | Uint8Array) => Buffer.from(content).toString('base64');
const packed = (content: unknown) => base64(gzipSync(JSON.stringify(content)));
const bytesOf = (value: unknown) => bytesFromText(typeof value === 'string' ? value : JSON.stringify(value));
const object = (kind: string, fields: object, annotations = {}) => ({
  apiVersion: 'v1',
  kind,
  metadata: { name: 'a', annotations },
  ...fields,
});
const configMap = (text: string) => object('ConfigMap', { data: { file: text } });
const variable = (name: string, value: string) => ({ spec: { containers: [{ name: 'web', env: [{ name, value }] }] } });

async function forAgent(key: string, value: unknown): Promise<string> {
  const bytes = value instanceof Uint8Array ? value : bytesOf(value);
  return Buffer.from(await new Concealer(registryPrefixes).value(bytesFromText(key), bytes, false)).toString();
}

function answerOf(concealer: Concealer, header: string, data: string, asked: object = {}): string {
  const verdict = { level: 'information', sentence: header, detail: '' } as const;
  const report = { title: '', facts: [], verdict, sections: [{ title: '', items: [[data]] }], actions: [] };
  return textOfReport(concealer.answer(report, asked));
}

const inAnswer = (concealer: Concealer, text: string) => answerOf(concealer, '', text);

function inReport(key: string, before: unknown, after: unknown): string {
  return JSON.stringify(
    describeChange({ key: bytesFromText(key), before: bytesOf(before), after: bytesOf(after) }, registryPrefixes),
  );
}

describe('the judge of what is secret', () => {
  it('hides a text that was harmless in an earlier value, if this one has it as a secret', async () => {
    const file = JSON.stringify({ note: secret });
    assert.match(await forAgent('/app/a', { note: secret, file }), new RegExp(secret));
    assert.doesNotMatch(await forAgent('/app/b', { note: secret, file, password: secret }), new RegExp(secret));
  });

  it('hides a text that was harmless under a different name', async () => {
    const digest = '9f86d081884c7d659a2feaa0c55ad015';
    assert.match(await forAgent('/app/a', { checksum: digest }), new RegExp(digest));
    assert.doesNotMatch(await forAgent('/app/a', { note: digest }), new RegExp(digest));
  });

  const names =
    `DB_PASS dbPass DB_PWD access_key dsn authorization ENCRYPTION_KEY SIGNING_KEY RAILS_MASTER_KEY STRIPE_KEY requirepass bindPW
    client_key client-key-data tls.key hmac_key device_code auth TS_AUTHKEY REDISPASS LDAPPass AESKey privkey db_pass_prod PASSCODE`.split(
      /\s+/,
    );

  /** Each returns a key and its value with a name and its secret. */
  const places: Record<string, (name: string, value: string) => readonly [string, unknown]> = {
    key: (name, value) => [`/app/${name}`, value],
    'key of a different program below /registry': (name, value) => [`/registry/myapp/${name}`, value],
    field: (name, value) => ['/app/settings', { outer: { [name]: value } }],
    variable: (name, value) => ['/registry/pods/shop/a', object('Pod', variable(name, value))],
    'line of YAML': (name, value) => ['/registry/configmaps/shop/a', configMap(`port: 1\n${name}: ${value}\n`)],
    'line of INI': (name, value) => ['/app/settings', `[main]\n${name} = ${value}\n`],
    'line of redis.conf': (name, value) => ['/app/settings', `port 1\n${name} ${value}\n`],
    option: (name, value) => ['/app/command', `run --${name.replace('.', '-')}=${value}`],
    'JSON in a text': (name, value) => ['/registry/configmaps/shop/a', configMap(JSON.stringify({ name, value }))],
  };

  it('has the same names for agents and for reports, in keys, fields, variables and lines', async () => {
    for (const [place, make] of Object.entries(places)) {
      for (const name of names) {
        const [key, value] = make(name, secret);
        assert.doesNotMatch(await forAgent(key, value), /swordfish/, `${name} as ${place}`);
        assert.doesNotMatch(
          inReport(key, make(name, 'old')[1], value),
          /swordfish/,
          `${name} as ${place}, in a report`,
        );
      }
      for (const name of ['topologyKey', 'PUBLIC_KEY', 'passCount', 'author', 'bypass', 'monkey']) {
        assert.match(await forAgent(...make(name, secret)), /swordfish/, `${name} as ${place}`);
      }
    }
  });

  it('knows formats', async () => {
    for (const text of [
      `smtps://me@example.com:${secret}@host`,
      `https://me:${secret}/${'a'.repeat(300)}@host`,
      `me:${secret}@tcp(db:3306)/shop`,
      `alice:$apr1$salt$${secret}`,
      `$2b$10$${secret}${secret}`,
      `Bearer ${secret}`,
      `ghp_${secret.repeat(4)}`,
    ]) {
      assert.doesNotMatch(await forAgent('/app/a', { note: text }), /swordfish/, text);
      assert.doesNotMatch(inReport('/app/a', { note: '' }, { note: text }), /swordfish/, text);
    }
    assert.doesNotMatch(inReport('/app/a', { kty: 'oct', k: 'old' }, { kty: 'oct', k: secret }), /swordfish/);
  });

  it('knows how programs take passwords, for agents and for reports', async () => {
    const command = (...args: readonly string[]) => ({ args });
    const values: readonly ((password: string) => unknown)[] = [
      password => command('redis-server', '--requirepass', password),
      password => command('mysqladmin', 'ping', '-uroot', `-p${password}`),
      password => command('redis-cli', '-a', password, 'ping'),
      password => command('sh', '-c', `curl -u elastic:${password} http://es:9200`),
      password => `echo root:${password} | chpasswd`,
      password => `CREATE USER app WITH PASSWORD '${password}';`,
      password => `CREATE USER app IDENTIFIED BY '${password}';`,
      password => `port 26379\nsentinel auth-pass mymaster ${password}\n`,
      password => `listen stats\n  stats auth admin:${password}\n`,
      password => `user app on >${password} ~* +@all`,
      password => `nats://${password}@nats:4222`,
      password => ({ source: `data:,${encodeURIComponent(JSON.stringify({ password }))}` }),
      password => ({ params: [{ name: 'registry-password', default: password }] }),
      password => ({ patch: [{ op: 'replace', path: '/stringData/password', value: password }] }),
      password => ({ secureJsonData: { httpHeaderValue1: password } }),
      password => ({ [`postgres://app:${password}@db:5432/shop`]: { weight: 1 } }),
      password => variable('DB_PASS_PROD', password),
      password => ({ headers: [`X-API-Key:${password}`] }),
      password => `Authorization:bearer ${password}`,
      password => `user:app,password:${password}`,
      password => ({ command: ['mysqldump'], args: ['-h', 'db', `-p${password}`] }),
      password => ({ command: ['redis-cli'], args: ['-a', password, 'ping'] }),
      password => `mysqldump -h db \\\n  -uroot -p${password}\n`,
      password => `curl -su Administrator:${password} http://es:9200`,
      password => `docker login -u ci -p ${password}`,
      password => `http://athens:3000/,https://ci:${password}@nexus/go`,
      password => `postgres://app:42/${password}'x@db/app`,
      password => `HTTPS_PROXY=bob:${password}@proxy:3128`,
      password => `- value: ${password}\n  name: DB_PASS\n`,
      password => ({ text: JSON.stringify({ kind: 'Secret', stringData: { a: password } }) }),
      password => ({ password, seen: { [password]: 1 } }),
      password => ({ url: `postgres://app:${password}@db/shop`, message: `${password} was refused` }),
    ];
    for (const make of values) {
      const value = make('Wint3r-new');
      assert.doesNotMatch(await forAgent('/app/settings', value), /Wint3r/);
      assert.doesNotMatch(inReport('/app/settings', make('Wint3r-old'), value), /Wint3r/);
    }
  });

  it('shows what only refers to a secret, and errors about one', async () => {
    for (const fields of [
      { message: 'failed to fetch anonymous token: unexpected status: 401 Unauthorized' },
      { message: 'secret "db-2" not found' },
      { message: 'Basic authentication is disabled' },
      { image: 'vault-token:v1.2', server: 'auth:8080', member: 'user:alice@example.com', role: 'system:auth:reader' },
      { tokenUrl: 'https://login.example.com/oauth', existingSecret: 'db', MAX_TOKENS: '4096' },
      { message: 'Back-off pulling image "registry.example/shop/web:9fceb02d0ae598e95dc970b74767f19372d61af8"' },
      { spec: { secretStoreRef: { name: 'vault', kind: 'ClusterSecretStore' }, secretProviderClass: 'azure' } },
      { args: ['--tls-private-key-file=/pki/tls.key', '--token-file', '/run/token'] },
      variable('POSTGRES_PASSWORD_FILE', '/run/secrets/db'),
      { data: { file: 'scrape_configs:\n- bearer_token_file: /run/account\n' } },
    ]) {
      assert.doesNotMatch(await forAgent('/registry/events/shop/a', object('Event', fields)), /hidden/);
    }
  });

  it('does not confirm a guess that the header of an answer repeats', async () => {
    const concealer = new Concealer(registryPrefixes);
    await concealer.value(bytesFromText('/app/password'), bytesOf(secret), false);
    for (const writer of [`wrong,${secret}`, 'wrong,\\x73wordfish']) {
      const answer = answerOf(concealer, `only "wrong,${secret}"`, `a copy: ${secret}`, { writer });
      assert.match(answer, /only "wrong,swordfish".*a copy: \(hidden/s);
    }
  });

  it('unpacks what is nested', async () => {
    const pem = generateKeyPairSync('ed25519').privateKey.export({ type: 'pkcs8', format: 'pem' });
    for (const nested of [
      base64(pem),
      base64(JSON.stringify({ clientSecret: secret })),
      packed(object('Secret', { data: { a: base64(secret) } })),
      packed({ inner: packed(variable('DB_PASSWORD', secret)) }),
    ]) {
      for (const value of [{ content: nested }, configMap(`a: 1\nb: ${nested}\n`)]) {
        assert.ok(!(await forAgent('/app/a', value)).includes(nested.slice(10, 30)), nested);
      }
    }
    assert.ok((await forAgent('/app/a', { content: packed({ replicas: 3 }) })).includes(packed({ replicas: 3 })));
  });

  it('hides the copies of a secret, in its value and in the rest of the answer', async () => {
    const pod = (value: string) =>
      object('Pod', variable('DB_PASSWORD', value), { note: `login failed for ${value}`, copy: packed([value]) });
    const concealer = new Concealer(registryPrefixes);
    const shown = Buffer.from(
      await concealer.value(bytesFromText('/registry/pods/shop/a'), bytesOf(pod(secret)), false),
    ).toString();
    assert.match(shown, /"copy": "\(hidden \w+\)",\s*"note": "login failed for \(hidden \w+\)"/);
    assert.match(inAnswer(concealer, `Event: '${secret}' was refused`), /Event: '\(hidden \w+\)' was refused/);
    assert.doesNotMatch(inReport('/registry/pods/shop/a', pod('old'), pod(secret)), /swordfish/);
  });

  it('names no element of a decrypted list by its value', () => {
    const [before, after] = ['old', secret].map(key => bytesOf({ consumers: [{ key, port: 1 }] }));
    const value = { key: bytesFromText('/app/a'), before, after };
    const { change } = describeDecryptedChange({ change: { what: 'bytes' } }, value, 20, registryPrefixes);
    assert.match(JSON.stringify(change), /consumers\[0\]/);
    assert.doesNotMatch(JSON.stringify(change), /swordfish|old/);
  });

  it('hides what looks random from agents, and in reports', async () => {
    for (const random of ['x7Kp2mQv9LbT4wZs8NcR1yHd', '9f86d081884c7d659a2feaa0c55ad015']) {
      assert.match(await forAgent('/app/a', { hook: `https://example.com/${random}` }), /example\.(com\/)?\(hidden/);
      assert.ok(!inReport('/app/a', { hook: '' }, { hook: random }).includes(random));
    }
    assert.match(inReport('/app/a', { hash: '' }, { hash: '9f86d081884c7d659a2feaa0c55ad015' }), /9f86d0/);
  });

  it('hides the rest of a text that resembles too many secrets, instead of comparing it with all', () => {
    const copies = new SecretCopies();
    for (let number = 10; number < 74; number++) {
      copies.add(`${'a'.repeat(230)}${number}`);
    }
    assert.match(
      copies.replace(`start ${'a'.repeat(15_000)}`, () => '(hidden)'),
      /^start a{0,50}\(hidden\)$/,
    );
  });

  it('gives a huge secret list one fingerprint', async () => {
    const value = gzipSync(JSON.stringify({ password: Array(700_000).fill(1) }));
    assert.ok((await forAgent('/app/a', value)).length < 100);
  });

  it('hides the credentials that Dex, Traefik and Patroni store', async () => {
    const shown: string[] = [];
    for (const program of ['dex', 'traefik', 'patroni']) {
      const source = await openFileSource(join(repositoryRoot, `test/fixtures/programs/${program}.db.gz`));
      const { keyValues } = await source.reader.range(prefixRange(new Uint8Array()));
      await source.close();
      for (const { key, value } of keyValues) {
        const concealer = new Concealer(registryPrefixes);
        shown.push(inAnswer(concealer, `${keyText(key)} ${Buffer.from(await concealer.value(key, value, false))}`));
      }
    }
    const all = shown.join('\n');
    for (const field of ['email', 'hmac_key', 'device_code', 'secret', 'd']) {
      assert.ok(all.includes(`"${field}": "(hidden`), field);
    }
    assert.doesNotMatch(all, /\$apr1\$|eyJ|a5qhyoh6h2tmsipnt7erqsu5l/);
    assert.match(all, /routers\/shop\/rule Host.+\/service\/shop\/leader pg2.+postgres:\/\/127/s);
  });

  it('leaves ordinary objects readable, with their images, uids and digests', async () => {
    const hidden = new Set<string>();
    let leaves = 0;
    const compare = (stored: JsonValue | undefined, shown: JsonValue | undefined, path: string): void => {
      if (typeof stored === 'object' && stored !== null && typeof shown === 'object') {
        for (const [name, field] of Object.entries(stored)) {
          compare(field, (shown as Record<string, JsonValue>)[name], Array.isArray(stored) ? path : `${path}.${name}`);
        }
      } else if (++leaves && String(stored) !== String(shown)) {
        hidden.add(path);
      }
    };
    for (const { key, value } of storedKeys()) {
      const { object: stored, kind } = decodeValue(key, value);
      if (stored !== undefined && kind !== 'Secret') {
        compare(
          stored,
          decodeValue(key, await new Concealer(registryPrefixes).value(key, value, false)).object,
          kind ?? '',
        );
      }
    }
    assert.ok(leaves > 20_000);
    assert.deepEqual(
      [...hidden].filter(path => !/last-applied-configuration$|^ConfigMap\.binaryData/.test(path)),
      [
        'CertificateSigningRequest.spec.extra.authentication.kubernetes.io/credential-id',
        'CSIDriver.spec.tokenRequests.audience',
        'CSIDriver.spec.tokenRequests.expirationSeconds',
        'RangeAllocation.data',
      ],
    );
  });
});
