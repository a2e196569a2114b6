/**
 * Generates EncryptionConfigurations as people write and save them, valid and invalid. Nothing here says which are
 * valid: an API server judges that.
 */
import { type SeededRandom, seededRandom } from './seededRandom';

export interface ConfigurationVariation {
  readonly name: string;
  readonly bytes: Buffer;
}

/** The text of each place of a configuration that the variations change. */
interface Places {
  readonly header: string;
  readonly resources: string;
  readonly kind: string;
  readonly name: string;
  readonly secret: string;
  readonly provider: string;
  readonly entry: string;
}

type Change = (places: Places) => Partial<Places>;
type Rewrite = (text: string) => string | Buffer;

const header = (apiVersion: string, kind: string): string => `apiVersion: ${apiVersion}\nkind: ${kind}`;
const currentHeader = header('apiserver.config.k8s.io/v1', 'EncryptionConfiguration');
const olderHeader = header('v1', 'EncryptionConfig');
const base64 = (bytes: Uint8Array | string): string => Buffer.from(bytes).toString('base64');

function randomPlaces(random: SeededRandom): Places {
  return {
    // Mostly the current header, so that a fault with the older one does not hide all others.
    header: random.below(8) === 0 ? olderHeader : currentHeader,
    resources: random.pick(['[secrets]', '[secrets, configmaps]', '\n  - secrets', '\n    - secrets\n    - "*.apps"']),
    kind: random.pick(['aescbc', 'aesgcm', 'secretbox']),
    name: `key${random.below(100)}`,
    secret: base64(random.bytes(32)),
    provider: 'identity: {}',
    entry: '',
  };
}

function writeYaml({ header, resources, kind, name, secret, provider, entry }: Places): string {
  return `${header}
resources:
- resources: ${resources}
  providers:
  - ${kind}:
      keys: &keys
      - &key
        name: ${name}
        secret: ${secret}
  - ${provider}
${entry && `- ${entry}\n`}`;
}

function changesOf(place: keyof Places, texts: readonly string[]): [string, Change][] {
  return texts.map(text => [`${place} ${JSON.stringify(text)}`, () => ({ [place]: text })]);
}

/** @param socket The path of a socket that does not exist. */
function listChanges(socket: string): [string, Change][] {
  const kms = (fields: string): string => `kms: {name: p, endpoint: "unix://${socket}", ${fields}}`;
  // An API server waits for a plugin of v2 until its timeout.
  const v2 = (name: string, more = ''): string =>
    `kms: {apiVersion: v2, name: "${name}", endpoint: "unix://${socket}", timeout: 1ms${more}}`;
  const entry = (resources: string, provider = 'identity: {}'): string =>
    `{resources: [${resources}], providers: [{${provider}}]}`;
  const secrets: Record<string, (secret: string) => string> = {
    'in quotes': secret => `'${secret}'`,
    'as a block': secret => `|\n          ${secret}`,
    'as a block of two lines': secret => `|-\n          ${secret.slice(0, 20)}\n          ${secret.slice(20)}`,
    'folded with a space': secret => `>-\n          ${secret.slice(0, 20)}\n          ${secret.slice(20)}`,
    'with an escaped line ending': secret => `"${secret}\\r\\n"`,
    'continued without indentation': secret => `"${secret.slice(0, 20)}\\\n${secret.slice(20)}"`,
    'with a space': secret => `"${secret} "`,
    'without padding': secret => secret.slice(0, -1),
    'with spare bits': secret => `${secret.slice(0, -2)}B=`,
    'in the alphabet of URLs': secret => `a-_${secret.slice(3)}`,
    'in hexadecimal': secret => Buffer.from(secret, 'base64').toString('hex'),
    'of 16 bytes': secret => base64(Buffer.from(secret, 'base64').subarray(16)),
    'of 33 bytes': secret => `${secret.slice(0, -1)}K`,
    'tagged as a string': secret => `!!str ${secret}`,
    'tagged as binary': secret => `!!binary ${secret}`,
    'encoded twice and tagged as binary': secret => `!!binary ${base64(secret)}`,
    'with a tag of its own': secret => `!vault ${secret}`,
    'with a comment that touches it': secret => `"${secret}"# new`,
    'as a template': () => '{{ secret }}',
    missing: () => '',
  };
  return [
    ...changesOf('header', [
      olderHeader,
      header('/v1', 'EncryptionConfig'),
      header('v1', 'EncryptionConfiguration'),
      header('apiserver.config.k8s.io/v1', 'EncryptionConfig'),
      header('apiserver.config.k8s.io/v1beta1', 'EncryptionConfiguration'),
      header('apiserver.k8s.io/v1', 'EncryptionConfiguration'),
      header('apiserver.config.k8s.io/v1', 'encryptionconfiguration'),
      header('"v1"', "'EncryptionConfig'"),
      'kind: EncryptionConfiguration',
      'apiVersion: v1',
      currentHeader.replace('kind', 'Kind'),
      `${currentHeader}\nmetadata: {name: keys}`,
      `${currentHeader}\nkind: EncryptionConfiguration`,
    ]),
    ...changesOf('resources', [
      ...['[]', '', 'secrets', '[Secrets]', '["*"]', '["*."]', '["*.*"]', '[*.*]', '["secrets.*"]', '[secrets.]'],
      ...['[secrets, secrets.]', '[secrets, "*."]', '["*.*", secrets]', '["*.apps", "*."]', '[events.events.k8s.io]'],
      ...['[ingresses.extensions]', '[apiserveripinfo]', '[apiserveripinfo.]', '[secrets, ""]', '[secrets,]', '[on]'],
      ...['\n  - secrets\n  -', '\n  - secrets\n  -\n  -', '["secrets, configmaps"]'],
      ...['[\n    secrets\n  ]', '[\n  secrets,\n  configmaps\n  ]', '[\nsecrets\n]', '[\n\t"secrets"\n  ]'],
    ]),
    ...changesOf('kind', ['AESCBC', 'aes', '"aesgcm"']),
    ...changesOf('name', [
      ...['1', '"1"', '1.0', '1e3', '1e999', 'e3', '0x1f', '0o17', '089', '1_000', '1:30', '1.2.3', '.', '.5', '._'],
      ...['2027-01-09', '2027-01-09T10:00:00Z', '20270109', '2027-13-45', 'y', 'No', 'yEs', 'null', '.inf', '""', '='],
      ...['a:b', 'a: b', 'a b', 'ключ', '!!str 1', '!!int "1"', '!!int a', '@a', 'a #b', '<<', '"\\x41\\u00e9"'],
    ]),
    ...Object.entries(secrets).map(([name, write]): [string, Change] => [
      `secret ${name}`,
      ({ secret }) => ({ secret: write(secret) }),
    ]),
    ...changesOf('provider', [
      ...['identity:', 'identity', 'identity: []', 'identity: {a: 1}', '{}', '', '{identity: {}, aescbc: null}'],
      ...['{identity: {}, aescbc: {keys: *keys}}', 'aescbc: {keys: *keys}', 'aescbc: {keys: [*key, *key]}'],
      ...['aescbc: {keys: []}', 'aescbc: {keys: *gone}', 'aescbc: {keys: [{<<: *key}]}', '<<: {identity: {}}'],
      ...['aescbc: {keys: [{<<: *key, name: b}]}', 'aescbc: {keys: [{name: b, <<: *key}]}'],
      ...['aescbc: {keys: [{<<: [*key, *key]}]}', 'aescbc: {keys: [{"<<": *key}]}', '{<<: {}, <<: {identity: {}}}'],
      ...['apiVersion: v1', 'apiVersion: ""', 'apiVersion: v3', 'cacheSize: 5'].map(kms),
      ...['0', '-1', '1e3', '1.5', '"5"', '0x10', '1_000', '~', '2147483648', '-2147483648'].map(size =>
        kms(`cachesize: ${size}`),
      ),
      ...['3', '"0"', '-3s', '+1m30s', '.5s', '1.s', '3 s', '1d', '1µs', '0.1ns', '2562048h', '""', '~'].map(timeout =>
        kms(`timeout: ${timeout}`),
      ),
      ...[`unix:${socket}`, `UNIX://${socket}`, `unix:///@${socket}`, 'unix:', socket, `file://${socket}`]
        .concat(['%20', '%zz', ' b', '\\t', '?a=%'].map(ending => `unix://${socket}${ending}`))
        .concat([`unix://a b${socket}`, `unix://a:b${socket}`, `unix://a${socket}`])
        .map(endpoint => `kms: {name: p, endpoint: "${endpoint}"}`),
      ...[v2('p'), v2('a:b'), v2(''), v2('p', ', cachesize: 5'), v2('p', ', cachesize: null')],
    ]).map(([name, change]): [string, Change] => [name.replaceAll(socket, '/SOCKET'), change]),
    ...changesOf('entry', [entry('secrets'), entry('"*.*"'), entry('deployments.apps'), '{resources: [pods]}', '~']),
    ['a resource after its wildcard', () => ({ resources: '["*."]', entry: entry('pods') })],
    ['two plugins of v1 with one name', () => ({ provider: kms(''), entry: entry('pods', kms('')) })],
    ['a plugin of v2 with the name of an earlier one', () => ({ provider: kms(''), entry: entry('pods', v2('p')) })],
    ['a plugin of v1 with the name of an earlier one', () => ({ provider: v2('p'), entry: entry('pods', kms('')) })],
    [
      '1,000 more keys',
      ({ secret }) => ({
        provider: `aescbc:\n      keys:${`\n      - name: k\n        secret: ${secret}`.repeat(1000)}`,
      }),
    ],
  ];
}

const utf16 = (text: string): Buffer => Buffer.from(`\uFEFF${text}`, 'utf16le');

/** Ways to save a text of YAML or JSON. */
const savings: Readonly<Record<string, Rewrite>> = {
  unchanged: text => text,
  'with CRLF': text => text.replaceAll('\n', '\r\n'),
  'with CR': text => text.replaceAll('\n', '\r'),
  'with a byte order mark': text => `\uFEFF${text}`,
  'as UTF-16': text => utf16(text.replaceAll('\n', '\r\n')),
  'as UTF-16 BE': text => utf16(text).swap16(),
  'as UTF-16 without a mark': text => Buffer.from(text, 'utf16le'),
  'without a final line ending': text => text.trimEnd(),
  'with spaces after each line': text => text.replaceAll('\n', '  \n'),
  'with a tab after each line': text => text.replaceAll('\n', '\t\n'),
  'with a line of one tab': text => text.replace('\n', '\n\t\n'),
  'with empty lines': text => `\n\n${text}\n\n`,
  indented: text => text.replace(/^/gm, '    '),
  'indented with tabs': text => text.replace(/^ +/gm, spaces => '\t'.repeat(spaces.length / 2)),
  'with spaces that do not break': text => text.replaceAll('  ', '\u00a0\u00a0'),
  'after a comment': text => `# Schlüssel\n${text}`,
  'after a comment in Latin-1': text => Buffer.concat([Buffer.from('# Schlüssel\n', 'latin1'), Buffer.from(text)]),
  'after 60,000 characters of comments': text => `${`# ${'x'.repeat(97)}\n`.repeat(600)}${text}`,
  'before a comment': text => `${text}# the end`,
  'after ---': text => `---\n${text}`,
  'after %YAML 1.1': text => `%YAML 1.1\n---\n${text}`,
  'after %YAML 1.2': text => `%YAML 1.2\n---\n${text}`,
  'after an empty document': text => `---\n---\n${text}`,
  'after a different document': text => `a: b\n---\n${text}`,
  'before ---': text => `${text}---\n`,
  'before ...': text => `${text}...\n`,
  'before a different document': text => `${text}---\na: b\n`,
  'before an invalid document': text => `${text}---\na: [b\n`,
  twice: text => `${text}${text}`,
  'before the end of a here document': text => `${text}EOF\n`,
  'with Ctrl+Z at the end': text => `${text}\x1a`,
  'with a color code in a comment': text => `# \x1b[0m\n${text}`,
  'cut off': text => text.slice(0, text.length * 0.7),
  empty: () => '',
};

/** Ways to write JSON. */
const jsonRewrites: Readonly<Record<string, (text: string) => string>> = {
  'on one line': text => JSON.stringify(JSON.parse(text)),
  'with escaped slashes': text => text.replaceAll('/', '\\/'),
  'with escaped letters': text => text.replace('"keys"', '"\\u006beys"'),
  'with a last comma': text => text.replace(/\n\}/, ',\n}'),
  'with single quotes': text => text.replaceAll('"', "'"),
  'without quotes around names': text => text.replace(/"(\w+)":/g, '$1:'),
  'without quotes around names, after ---': text => `---\n${text.replace(/"(\w+)":/g, '$1:')}`,
  'with a field twice': text => text.replace('"keys"', '"keys": [], "keys"'),
  'with a fraction of zero': text => text.replace('"cachesize": 5', '$&.0'),
  'with an exponent': text => text.replace('"cachesize": 5', '$&e2'),
  'in a list': text => `[${text}]`,
};

function writeJson({ header, kind, name, secret }: Places, socket: string): string {
  const providers = [
    { [kind]: { keys: [{ name, secret }] } },
    { kms: { name: 'p', endpoint: `unix://${socket}`, cachesize: 5 } },
    { identity: {} },
  ];
  const type = Object.fromEntries(header.split('\n').map(line => line.split(': ')));
  return `${JSON.stringify({ ...type, resources: [{ resources: ['secrets'], providers }] }, undefined, 2)}\n`;
}

/**
 * Returns each change and each way of saving once, on a random configuration, and then random combinations.
 * @param socket The path at which all plugins listen. It must not exist.
 */
export function generateVariations(seed: number, socket: string, combinations: number): ConfigurationVariation[] {
  const random = seededRandom(seed);
  const changes = listChanges(socket);
  const variations: ConfigurationVariation[] = [];
  const add = (name: string, content: string | Buffer): void => {
    variations.push({ name, bytes: Buffer.from(content) });
  };
  const writeChanged = (...chosen: readonly Change[]): string => {
    const places = randomPlaces(random);
    return writeYaml(Object.assign({}, places, ...chosen.map(change => change(places))));
  };
  for (const [name, change] of changes) {
    add(name, writeChanged(change));
  }
  for (const [name, save] of Object.entries(savings)) {
    add(`YAML ${name}`, save(writeChanged()));
    add(`JSON ${name}`, save(writeJson(randomPlaces(random), socket)));
  }
  for (const [name, rewrite] of Object.entries(jsonRewrites)) {
    add(`JSON ${name}`, rewrite(writeJson(randomPlaces(random), socket)));
  }
  for (let count = 0; count < combinations; count++) {
    const [first, one] = random.pick(changes);
    const [second, other] = random.pick(changes);
    const [saving, save] = random.pick(Object.entries(savings));
    add(`${first}, ${second}, ${saving}`, save(writeChanged(one, other)));
  }
  return variations;
}
