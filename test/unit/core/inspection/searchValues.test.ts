import assert from 'node:assert/strict';
import { gzipSync } from 'node:zlib';
import { valueReplacer } from '#capabilities/search/shared/replaceInValue';
import { bytesFromText, emptyBytes } from '#core/base/bytes';
import { hasCode } from '#core/base/errors';
import { type SearchValuesProgress, searchValues } from '#core/inspection/searchValues';
import { keyText } from '#core/keyspace/keyText';
import { encodeNew } from '#core/kubernetes/encodeEdit';
import { registryPrefixes } from '#core/kubernetes/registryPath';
import { renderYaml } from '#core/kubernetes/renderValue';
import { decodeValue } from '#core/values/decodeValue';
import { replacementsInThread } from '#core/values/textThread';
import { fieldQueryOrProblem, parseFieldQuery, type TextQuery, type ValueQuery } from '#core/values/valueQuery';
import { storedKeys } from '#test/support/kubernetesA';
import { MemoryReader } from '#test/support/memoryReader';

/** An expression that takes years for one of two texts. */
const slowQuery: TextQuery = { kind: 'regularExpression', text: '^(a+)+$' };
const slowText = `${'a'.repeat(60)}b`;

const encoded = (key: string, object: object) =>
  [key, encodeNew(bytesFromText(key), JSON.stringify(object), 'json', registryPrefixes)] as const;

const deployment = (name: string, replicas: number, image: string) =>
  encoded(`/registry/deployments/shop/${name}`, {
    apiVersion: 'apps/v1',
    kind: 'Deployment',
    metadata: { name, namespace: 'shop', labels: { 'app.kubernetes.io/name': name } },
    spec: {
      replicas,
      selector: {},
      template: {
        spec: {
          containers: [
            { name: 'proxy', image: 'envoy:1' },
            { name: 'web', image },
          ],
        },
      },
    },
  });

const entries = [
  deployment('api', 2, 'shop/api:1.4'),
  deployment('web', 5, 'shop/web:2.0'),
  encoded('/registry/secrets/shop/db', {
    apiVersion: 'v1',
    kind: 'Secret',
    metadata: { name: 'db', namespace: 'shop' },
    data: { password: Buffer.from('hunter22').toString('base64') },
  }),
  ['/app/config', bytesFromText('host: db.old.example\nport: 5432\nHOST: other\n')] as const,
  ['/app/json', bytesFromText('{"port": 5432, "hosts": ["a", "b"]}')] as const,
  ['/app/binary', Uint8Array.from([0, 1, 2, 255])] as const,
];

async function search(query: ValueQuery | undefined, stored = entries) {
  assert.ok(query);
  const reader = new MemoryReader();
  reader.put(...stored);
  const found: (readonly [key: string, lines: readonly string[], count: number])[] = [];
  for await (const { key, lines, count } of searchValues(reader, query)) {
    found.push([
      keyText(key),
      lines.map(
        ({ line, text, start, end }) => `${line}: ${text.slice(0, start)}[${text.slice(start, end)}]${text.slice(end)}`,
      ),
      count,
    ]);
  }
  return found;
}

const text = (value: string, isCaseSensitive = false) => search({ kind: 'text', text: value, isCaseSensitive });

describe('searchValues', () => {
  it('finds text in stored text, with its lines', async () => {
    assert.deepEqual(await text('host'), [
      ['/app/config', ['0: [host]: db.old.example', '2: [HOST]: other'], 2],
      ['/app/json', ['2:   "[host]s": ['], 1],
    ]);
    assert.deepEqual(await text('HOST', true), [['/app/config', ['2: [HOST]: other'], 1]]);
  });

  it('finds text in the YAML of objects, also across the name of a field', async () => {
    for (const query of ['shop/web:2.0', 'image: shop/web', 'replicas: 5']) {
      const [found, ...others] = await text(query);
      assert.equal(found?.[0], '/registry/deployments/shop/web', query);
      assert.deepEqual(others, []);
    }
  });

  it('finds the decoded data of a Secret, without showing it', async () => {
    assert.deepEqual(await text('hunter2'), [['/registry/secrets/shop/db', [], 1]]);
  });

  it('shows no lines of a key whose name says that it is secret, but those of objects with such a name', async () => {
    const stored = [
      ['/features/db-password', bytesFromText('hunter22')],
      ['/features/theme', bytesFromText('hunter22')],
      encoded('/registry/configmaps/shop/token-rules', {
        apiVersion: 'v1',
        kind: 'ConfigMap',
        metadata: { name: 'token-rules', namespace: 'shop' },
        data: { a: 'hunter22' },
      }),
    ] as const;
    const found = await search({ kind: 'text', text: 'hunter22' }, [...stored]);
    assert.deepEqual(
      found.map(([key, lines]) => [key, lines.length]),
      [
        ['/features/db-password', 0],
        ['/features/theme', 1],
        ['/registry/configmaps/shop/token-rules', 1],
      ],
    );
  });

  it('shows no lines of Secrets in a list, in several documents, or of the keys that encrypt them', async () => {
    const texts = [
      '{"kind":"List","items":[{"kind":"Secret","stringData":{"p":"hunter22"}}]}',
      'kind: ConfigMap\n---\nkind: Secret\nstringData:\n  p: hunter22\n',
      // As in a Helm release, and in the copy of kubectl apply.
      JSON.stringify({ manifest: 'kind: ConfigMap\n---\nkind: Secret\nstringData:\n  p: hunter22\n' }),
      JSON.stringify({ copy: JSON.stringify({ kind: 'Secret', stringData: { p: 'hunter22' } }) }),
      'kind: ConfigMap\n---\nkind: OAuthClient\nsecret: hunter22\n',
      'kind: EncryptionConfiguration\nresources:\n- providers:\n  - secretbox: { keys: [{ secret: hunter22 }] }\n',
    ];
    const stored = texts.map((text, index) => [`/app/${index}`, bytesFromText(text)] as const);
    const found = await search({ kind: 'text', text: 'hunter22' }, stored);
    assert.equal(found.length, texts.length);
    assert.doesNotMatch(JSON.stringify(found), /hunter22/);
  });

  it('finds regular expressions', async () => {
    const found = await search({ kind: 'regularExpression', text: '^port: \\d+$' });
    assert.deepEqual(found, [['/app/config', ['1: [port: 5432]'], 1]]);
    await assert.rejects(search({ kind: 'regularExpression', text: '(' }), error =>
      hasCode(error, 'search.badPattern'),
    );
  });

  it('skips a value that takes too long, names it, and searches the others', async () => {
    const reader = new MemoryReader();
    reader.put(['/a', bytesFromText('aaa')], ['/b', bytesFromText(slowText)], ['/c', bytesFromText('aa')]);
    const found: string[] = [];
    let last: SearchValuesProgress | undefined;
    const onProgress = (progress: SearchValuesProgress) => {
      last = progress;
    };
    for await (const { key } of searchValues(reader, slowQuery, { onProgress })) {
      found.push(keyText(key));
    }
    assert.deepEqual(found, ['/a', '/c']);
    assert.deepEqual([last?.skipped, last?.skippedKeys.map(keyText)], [1, ['/b']]);
  });

  it('finds fields by their values', async () => {
    const keys = async (query: string) => (await search(parseFieldQuery(query))).map(([key]) => key);
    assert.deepEqual(await keys('spec.replicas > 3'), ['/registry/deployments/shop/web']);
    assert.deepEqual(await keys('spec.template.spec.containers.image = shop/api:1.4'), [
      '/registry/deployments/shop/api',
    ]);
    assert.deepEqual(await keys('spec.template.spec.containers.image ~ ENVOY'), [
      '/registry/deployments/shop/api',
      '/registry/deployments/shop/web',
    ]);
    assert.deepEqual(await search(parseFieldQuery('port >= 5432')), [
      ['/app/config', ['1: [port: 5432]'], 1],
      ['/app/json', ['1: [port: 5432]'], 1],
    ]);
    assert.deepEqual(await keys('metadata.labels.app.kubernetes.io/name = api'), ['/registry/deployments/shop/api']);
    assert.deepEqual(await search(parseFieldQuery('data.password = hunter22')), [['/registry/secrets/shop/db', [], 1]]);
    assert.deepEqual(parseFieldQuery('data["a.b"] != 1'), {
      kind: 'field',
      path: ['data', 'a.b'],
      operator: '!=',
      value: '1',
    });
    assert.deepEqual(parseFieldQuery('data["a[0] = b"].c > 1')?.path, ['data', 'a[0] = b', 'c']);
    assert.deepEqual(parseFieldQuery('.a[*].b[].c[d.io/e] = "*"')?.path, ['a', 'b', 'c', 'd.io/e']);
    assert.deepEqual(parseFieldQuery("a['b.c']=*"), { kind: 'field', path: ['a', 'b.c'], operator: '=', value: '*' });
  });

  it('names the reason why a text is not a condition', () => {
    for (const [problem, texts] of Object.entries({
      form: ['hello world', '= 1', 'a.b', '<div>'],
      path: ['items[0] = 1', 'a[web].b=1', 'a[?(@.b=="c")].d=1', 'a..b = 1', 'a.*.b = 1', '{.a} > 1', 'a\\.b = 1'],
      combined: ['a > 1 and b = 2', 'a = 1 or 2', 'a=1,b=2', 'a=1 || b=2'],
      pattern: ['a =~ b', 'a !== b', 'a => 1', 'a = b:*', 'a ~ ^b', 'a = b|c'],
      unit: ['a != 1GiB', 'a != 1gi', 'a>256mb'],
      order: ['a > big', 'creationTimestamp > 30m', 'a > "1"'],
    })) {
      for (const text of texts) {
        assert.equal(fieldQueryOrProblem(text), problem, text);
      }
    }
  });

  it('finds fields in every document of a YAML stream', async () => {
    const stored = [['/a', bytesFromText('---\ntier: a\n---\nother: 1\n--- # last\nx: 1\ntier: b\n')] as const];
    assert.deepEqual(await search(parseFieldQuery('tier != c'), stored), [
      ['/a', ['1: [tier: a]', '2: [tier: <none>]', '6: [tier: b]'], 3],
    ]);
  });

  it('follows the aliases and merge keys of YAML', async () => {
    const stored = [['/a', bytesFromText('base: &base\n  port: &port 80\nweb:\n  <<: *base\nother: *port\n')] as const];
    const matching = ['other = 80', 'other != null', 'web.port = 80', 'web.host != a'];
    for (const query of [...matching, 'other = null', 'web.port != 80']) {
      assert.equal((await search(parseFieldQuery(query), stored)).length, Number(matching.includes(query)), query);
    }
  });

  it('finds a missing field with != only if its parent exists', async () => {
    const pod = (name: string, spec: object) =>
      encoded(`/registry/pods/a/${name}`, {
        apiVersion: 'v1',
        kind: 'Pod',
        metadata: { name, namespace: 'a', labels: { a: name } },
        spec,
      });
    const stored = [
      pod('empty', { securityContext: {}, containers: [{ name: 'a', command: ['sh'] }, { name: 'b' }] }),
      pod('false', { securityContext: { runAsNonRoot: false } }),
      pod('none', {}),
      pod('other', { securityContext: { runAsUser: 1 } }),
      pod('true', { securityContext: { runAsNonRoot: true } }),
    ];
    const expected = {
      'spec.securityContext.runAsNonRoot != true': 'empty false other',
      'spec.securityContext.runAsNonRoot != null': 'false true',
      'spec.containers.command != sh': 'empty',
      'metadata.labels.app.kubernetes.io/name != web': 'empty false none other true',
      'spec.template.spec.hostPID != true': '',
    };
    for (const [condition, names] of Object.entries(expected)) {
      const found = await search(parseFieldQuery(condition), stored);
      assert.equal(found.map(([key]) => String(key).split('/').at(-1)).join(' '), names, condition);
    }
  });

  it('finds where a field is set, also if it is an object', async () => {
    const web = storedKeys().find(({ key }) => keyText(key) === '/registry/deployments/shop/web') ?? assert.fail();
    const stored = [['/a', web.value] as const, ['/b', bytesFromText('{"spec":{"selector":null}}')] as const];
    const found = await search(parseFieldQuery('spec.selector != null'), stored);
    assert.match(found.join(';'), /^\/a,\d+: \[spec\.selector: \{…\}\],1$/);
  });

  it('compares quantities and times, and versions as strings', async () => {
    const stored = [
      ['/a', bytesFromText('{"cpu":"1500m","size":"256Gi","at":"2026-03-01T10:00:00Z","v":"1.10","n":3}')] as const,
    ];
    const matching = [
      'cpu > 1',
      'size >= 64Gi',
      'size < 1Ei',
      'at > 2026-01-01',
      'at = 2026-03-01',
      'at <= 2026-03-01',
      'v = "1.10"',
      'n == 3.0',
      'n <= 3',
      'cpu = 1.5',
      'size = 262144Mi',
      'v != "a or b"',
    ];
    for (const query of [...matching, 'cpu > 2', 'at < 2026-03-01T09:00:00Z', 'at > 1', 'v = 1.1', 'n < 3']) {
      assert.equal((await search(parseFieldQuery(query), stored)).length, Number(matching.includes(query)), query);
    }
  });

  it('finds text that the document of an object escapes, and refuses to replace it', async () => {
    const data = { a: 'host: "db-old" \nport: 1\n', b: "csp: src 'self'" };
    const stored = encoded('/registry/configmaps/a/b', {
      apiVersion: 'v1',
      kind: 'ConfigMap',
      metadata: { name: 'b', namespace: 'a' },
      data,
    });
    for (const text of ['host: "db-old"', "src 'self'"]) {
      const query = { kind: 'text', text } as const;
      assert.equal((await search(query, [stored])).length, 1, text);
      const { replace } = valueReplacer('a', [{ query, replacement: 'x' }], registryPrefixes);
      assert.equal(await replace({ key: bytesFromText(stored[0]), value: stored[1] }), 'refused');
    }
  });

  it('finds a field among many others of a long text, with its line', async () => {
    const many = Array.from({ length: 20_000 }, (_, index) => `name${index}: value`).join('\n');
    const text = `# a comment\n${many}\nserver.port: 1\nserver:\n  text: |\n    port: 2\n\n  port: 3\n${many}`;
    const ports = (await search(parseFieldQuery('server.port > 0'), [['/a', bytesFromText(text)]]))[0]?.[1];
    assert.deepEqual(ports, ['20006: [server.port: 3]', '20001: [[server.port]: 1]']);
  });

  it('finds the lines of several fields, also after a text of many lines', async () => {
    const data = { a: 'x\ny\nz', b: 'x', c: ' x\n\nx', d: 'x' };
    const stored = encoded('/registry/configmaps/a/b', {
      apiVersion: 'v1',
      kind: 'ConfigMap',
      metadata: { name: 'b', namespace: 'a' },
      data: { values: JSON.stringify(data) },
    });
    const custom = encoded('/registry/example.com/things/a/b', {
      apiVersion: 'example.com/v1',
      kind: 'Thing',
      metadata: { name: 'b', namespace: 'a' },
      spec: { items: Object.values(data).map(text => ({ text })) },
    });
    const [found] = await search(parseFieldQuery('spec.items.text ~ x'), [stored, custom]);
    const lines = renderYaml(decodeValue(emptyBytes, custom[1])).split('\n');
    const expected = lines.flatMap((line, index) => (line.includes('text:') ? [index] : []));
    assert.deepEqual(
      found?.[1].map(line => Number.parseInt(line, 10)),
      expected,
    );
  });

  it('replaces matches, and knows the groups of an expression', async () => {
    const replaced = async (text: string, query: TextQuery, replacement: string) =>
      (await replacementsInThread(text, query, replacement))?.reduceRight(
        (result, { start, end, text: written }) => result.slice(0, start) + written + result.slice(end),
        text,
      );
    assert.equal(await replaced('a.b A.B axb', { kind: 'text', text: 'a.b' }, '$1'), '$1 $1 axb');
    const ports: TextQuery = { kind: 'regularExpression', text: 'port: (\\d+)' };
    assert.equal(await replaced('port: 1\nport: 22', ports, '$1$$ $& $2'), '1$ port: 1 $2\n22$ port: 22 $2');
  });

  it('replaces nothing in a value that takes too long @slow', async () => {
    assert.equal(await replacementsInThread(slowText, slowQuery, ''), undefined);
  });

  it('finds the line of a field in the document', async () => {
    const [[key = '', value] = []] = entries;
    const lines = renderYaml(decodeValue(bytesFromText(key), value as Uint8Array)).split('\n');
    for (const query of ['spec.replicas = 2', 'spec.template.spec.containers.image = shop/api:1.4']) {
      const [found] = await search(parseFieldQuery(query));
      const [line = '', field = ''] = found?.[1][0]?.split(': [') ?? [];
      assert.ok(lines[Number(line)]?.includes(field.replace(/^.*\.(\w+: .*)\]$/, '$1')), `${line} ${field}`);
    }
  });

  it('finds what JSON represents, and what is written', async () => {
    const stored = '{"uri":"\\/v1\\/kv","city":"\\u6771\\u4eac","word":"\\u0061bcdef","path":"C:\\\\u0041"}';
    const escaped = [['/apisix/routes/1', bytesFromText(stored)] as const];
    const expected: Readonly<Record<string, string | undefined>> = {
      '/v1/kv': '\\/v1\\/kv',
      '\\/v1\\/kv': '\\/v1\\/kv',
      東京: '\\u6771\\u4eac',
      u6771: 'u6771',
      abcdef: '\\u0061bcdef',
      'C:\\u0041': 'C:\\\\u0041',
      'C:A': undefined,
    };
    for (const [word, written] of Object.entries(expected)) {
      const [found] = await search({ kind: 'text', text: word }, escaped);
      assert.equal(/\[(.*)\]/.exec(found?.[1][0] ?? '')?.[1], written, word);
      assert.equal(found?.[2], written && 1, word);
    }
  });

  it('finds what is in packed values', async () => {
    const ring =
      'fOwKPAoKaW5nZXN0ZXItMRIuCg0xMC4yLjAuMTo5MDk1EOCjo8oGGAAyDceVpgWOr/tp1cK6tQw6BnpvbmXsLTEKPAoKaW5nZXN0ZXItMhIuCg0xMC4yLjAuMjo5MDk1EOCAnsoGGAEyDceVpgWOr/tp1cK6tQw6BnpvDG5lLTI=';
    const json = gzipSync('{"flags":{"checkout":"beta"}}');
    const secret = gzipSync('kind: Secret\nstringData:\n  password: hunter22\n');
    const stored: typeof entries = [
      ['/app/flags', json],
      ['/app/flags64', bytesFromText(json.toString('base64'))],
      ['/app/secret', secret],
      ['/collectors/ring', Buffer.from(ring, 'base64')],
    ];
    const line = '2:     "[checkout]": "beta"';
    assert.deepEqual(await search({ kind: 'text', text: 'checkout' }, stored), [
      ['/app/flags', [line], 1],
      ['/app/flags64', [line], 1],
    ]);
    assert.deepEqual(
      (await search(parseFieldQuery('flags.checkout = beta'), stored)).map(([key]) => key),
      ['/app/flags', '/app/flags64'],
    );
    assert.deepEqual(await search({ kind: 'text', text: 'hunter22' }, stored), [['/app/secret', [], 1]]);
    const [[key, [first] = []] = []] = await search({ kind: 'text', text: '10.2.0.2:9095' }, stored);
    assert.equal(key, '/collectors/ring');
    assert.match(first ?? '', /length-delimited: "\[10\.2\.0\.2:9095\]"$/);
  });

  it('finds what a Helm release contains, without showing it', async () => {
    const release = {
      name: 'web',
      info: { status: 'pending-upgrade' },
      chart: { metadata: { name: 'web', version: '1.2.3' }, templates: [] },
      config: { password: 'hunter22' },
      manifest: 'apiVersion: v1\nkind: Service\nmetadata:\n  name: "web"\n',
    };
    const packed = gzipSync(JSON.stringify(release)).toString('base64');
    const name = 'sh.helm.release.v1.web.v3';
    const stored = encoded(`/registry/secrets/shop/${name}`, {
      apiVersion: 'v1',
      kind: 'Secret',
      metadata: { name, namespace: 'shop' },
      type: 'helm.sh/release.v1',
      data: { release: Buffer.from(packed).toString('base64') },
    });
    for (const word of ['pending-upgrade', 'version: 1.2.3', 'hunter22', 'name: "web"']) {
      assert.deepEqual(await search({ kind: 'text', text: word }, [stored]), [[stored[0], [], 1]], word);
    }
  });

  it('finds what is in a long packed value, whose layers take more than the check of a value unpacks', async () => {
    const words = Array.from({ length: 20_000 }, (_, index) => Math.imul(index, 0x9e3779b1).toString(36)).join(' ');
    const packed = gzipSync(JSON.stringify({ words, flag: 'checkout' })).toString('base64');
    const found = await search({ kind: 'text', text: 'checkout' }, [['/app/long', bytesFromText(packed)]]);
    assert.deepEqual(
      found.map(([key]) => key),
      ['/app/long'],
    );
  });

  it('finds what is in a packed object whose YAML is too long to be read as one', async () => {
    const data = Array.from({ length: 2000 }, (_, index) => `  a${index}: "b"\n`).join('');
    const packed = gzipSync(`apiVersion: v1\nkind: ConfigMap\ndata:\n${data}  theme: checkout\n`);
    const found = await search({ kind: 'text', text: 'checkout' }, [['/app/a', packed]]);
    assert.deepEqual(found, [['/app/a', ['2003:   theme: [checkout]'], 1]]);
  });

  it('skips a Secret whose values together unpack to more than a search reads, and searches the others', async () => {
    const bomb = gzipSync(Buffer.alloc(10 * 1024 * 1024, 'a b')).toString('base64');
    const data = Object.fromEntries(Array.from({ length: 60 }, (_, index) => [`a${index}`, bomb]));
    const secret = { apiVersion: 'v1', kind: 'Secret', metadata: { name: 'a', namespace: 'a' }, data };
    const stored: typeof entries = [
      ['/registry/secrets/a/a', bytesFromText(JSON.stringify(secret))],
      ['/z', bytesFromText('checkout')],
    ];
    const found = await search({ kind: 'text', text: 'checkout' }, stored);
    assert.deepEqual(
      found.map(([key]) => key),
      ['/z'],
    );
  });

  it('skips a value that unpacks to more than a search reads', async () => {
    const reader = new MemoryReader();
    reader.put(['/bomb', gzipSync(gzipSync(Buffer.alloc(100 * 1024 * 1024, 'a')))], ['/c', bytesFromText('aa')]);
    const found: string[] = [];
    let last: SearchValuesProgress | undefined;
    const onProgress = (progress: SearchValuesProgress) => {
      last = progress;
    };
    for await (const { key } of searchValues(reader, { kind: 'text', text: 'a' }, { onProgress })) {
      found.push(keyText(key));
    }
    assert.deepEqual([found, last?.skippedKeys.map(keyText)], [['/c'], ['/bomb']]);
  });

  it('names the values that are not UTF-8 text if they can have a match', async () => {
    const config = 'host: db.staging1\ngreeting: Grüße\n';
    const reader = new MemoryReader();
    reader.put(
      ['/empty', emptyBytes],
      ['/gbk', Buffer.from('c4fabac30a', 'hex')],
      ['/latin1', Buffer.from(config, 'latin1')],
      // This is also field 9 of a protobuf message, with a number.
      ['/like-protobuf', Buffer.from('Hüt', 'latin1')],
      ['/packed', gzipSync(Buffer.from(config, 'latin1'))],
      ['/protobuf', Uint8Array.of(0x08, 0x01)],
      ['/utf16be', Buffer.from(config, 'utf16le').swap16()],
      ['/utf16le', Buffer.from(`\ufeff${config}`, 'utf16le')],
      ['/utf8', bytesFromText(config)],
    );
    const outcome = async (query: ValueQuery | undefined) => {
      assert.ok(query);
      const found: string[] = [];
      let last: SearchValuesProgress | undefined;
      const onProgress = (progress: SearchValuesProgress) => {
        last = progress;
      };
      for await (const { key } of searchValues(reader, query, { onProgress })) {
        found.push(keyText(key));
      }
      assert.equal(last?.notText, last?.notTextKeys.length);
      return [found, last?.notTextKeys.map(keyText)];
    };
    const all = ['/gbk', '/latin1', '/like-protobuf', '/packed', '/utf16be', '/utf16le'];
    assert.deepEqual(await outcome({ kind: 'text', text: '您好' }), [[], all]);
    assert.deepEqual(await outcome({ kind: 'regularExpression', text: 'Gr.ße' }), [['/utf8'], all]);
    // The bytes of the others show that they do not have the word.
    const some = ['/latin1', '/packed', '/utf16be', '/utf16le'];
    assert.deepEqual(await outcome({ kind: 'text', text: 'db.STAGING1' }), [['/utf8'], some]);
    assert.deepEqual(await outcome(parseFieldQuery('host = db.staging1')), [['/utf8'], some]);
  });

  it('counts the values that it cannot search', async () => {
    const reader = new MemoryReader();
    reader.put(['/registry/secrets/shop/db', bytesFromText('k8s:enc:aescbc:v1:key1:0123456789abcdef')]);
    let locked = 0;
    const onProgress = (progress: SearchValuesProgress) => {
      locked = progress.locked;
    };
    for await (const _ of searchValues(reader, { kind: 'text', text: 'a' }, { onProgress })) {
      assert.fail('Found something.');
    }
    assert.equal(locked, 1);
  });

  it('finds the same as a plain search of every document of a real cluster', async () => {
    const stored = storedKeys()
      .map(({ key, value }) => [key, value] as const)
      // The search also finds their decoded data.
      .filter(([key]) => !keyText(key).startsWith('/registry/secrets/'));
    const reader = new MemoryReader();
    reader.put(...stored);
    const documents = stored.map(([key, value]) => {
      const decoded = decodeValue(key, value);
      const isObject = decoded.object !== undefined && decoded.kind !== undefined;
      return [
        keyText(key),
        isObject ? renderYaml(decoded, { hideManagedFields: true }) : (decoded.text ?? ''),
      ] as const;
    });
    for (const word of ['nginx', 'kube-system', 'clusterIP: 10', 'replicas: 1', 'true', 'Running', 'tenant-a', 'e2']) {
      const expected = documents.filter(([, document]) => document.toLowerCase().includes(word.toLowerCase()));
      const found: string[] = [];
      for await (const { key } of searchValues(reader, { kind: 'text', text: word })) {
        found.push(keyText(key));
      }
      assert.deepEqual(
        found,
        expected.map(([key]) => key),
        word,
      );
    }
  });
});
