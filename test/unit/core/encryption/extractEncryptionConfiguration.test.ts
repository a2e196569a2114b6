import assert from 'node:assert/strict';
import { inspect } from 'node:util';
import { isLocalProvider } from '#core/encryption/encryptionConfiguration';
import { extractEncryptionConfiguration } from '#core/encryption/extractEncryptionConfiguration';
import { errorSentence } from '#report/errors/errorSentences';

const one = btoa('thirty-two bytes are this long..');
const two = btoa('and these are thirty-two as well');

const resourcesWith = (secret: string): string => `resources:
- resources: [secrets]
  providers:
  - aesgcm: {keys: [{name: k, secret: ${secret}}]}
`;
const configurationWith = (secret: string): string =>
  `apiVersion: apiserver.config.k8s.io/v1\nkind: EncryptionConfiguration\n${resourcesWith(secret)}`;
const configuration = configurationWith(one);
const machine = 'version: v1alpha1\nmachine: {type: controlplane}\n';
const talos = `${machine}cluster:\n  secretboxEncryptionSecret: ${one} # A key.\n  # aescbcEncryptionSecret: ${two}\n`;
const indent = (text: string): string => text.replace(/^(?=.)/gm, '    ');

/** Returns the providers of Secrets in their order, with their keys. */
function providersIn(text: string): string {
  const { entries } = extractEncryptionConfiguration(text).configuration;
  assert.deepEqual(
    entries.map(({ resources }) => resources),
    [['secrets']],
  );
  const described = entries[0]?.providers.map(provider => {
    const keys = isLocalProvider(provider) ? provider.keys : [];
    return [provider.kind, ...keys.map(key => `${key.name} ${Buffer.from(key.secret()).toString('base64')}`)].join(' ');
  });
  return described?.join(', ') ?? '';
}

describe('the keys inside a document', () => {
  const nested = {
    'below a field': `services:\n  custom_config:\n${indent(configuration)}`,
    'in a block of text': `files:\n- content: |\n${indent(configuration)}`,
    'in a string of JSON, twice': JSON.stringify({ desired: configuration, current: configuration }),
    'in a string inside a string': JSON.stringify({ a: JSON.stringify({ b: configuration }) }),
    'in the base64 of a Secret': `kind: Secret\ndata:\n  encryption-config: ${btoa(configuration)}`,
    'as base64 alone': btoa(configuration).replace(/.{76}/g, '$&\n'),
    'in a later document': `---\n# Source: a.yaml\n---\nkind: Namespace\n---\n${configuration}`,
    'beside what only the outer format allows': `a: &a {b: 1}\nc: {<<: *a, b: 2}\nd:\n${indent(configuration)}`,
    'beside a patch that names the kind': `target: {kind: EncryptionConfiguration}\n---\n${configuration}`,
    'in the document of Talos 1.14': `${machine}---\nkind: KubeEtcdEncryptionConfig\nconfig:\n${indent(resourcesWith(one))}`,
    'beside a large manifest': `crds: |\n${'  - a: [b, c]\n'.repeat(30_000)}d:\n${indent(configuration)}`,
  };
  for (const [name, text] of Object.entries(nested)) {
    it(`are found ${name}`, () => {
      assert.equal(providersIn(text), `aesgcm k ${one}`);
      assert.equal(extractEncryptionConfiguration(text).isNested, true);
    });
  }

  it('are those of the first document if an API server would load it', () => {
    const text = `${configuration}---\n${configurationWith(two)}`;
    assert.equal(providersIn(text), `aesgcm k ${one}`);
    assert.equal(extractEncryptionConfiguration(text).isNested, false);
  });

  it('have the names and the order that Talos gives them', () => {
    const ofMachine = `secretbox key2 ${one}, identity`;
    const ofTalosctl = `node: cp1\nspec: |\n${indent(talos)}`;
    const cases = [
      [talos, ofMachine],
      [`${ofTalosctl}---\n${ofTalosctl}`, ofMachine],
      [`node: cp1\nspec:\n${indent(talos)}`, ofMachine],
      [`${talos}  aescbcEncryptionSecret: ""`, ofMachine],
      [`${machine}cluster: {aescbcEncryptionSecret: ${two}}`, `aescbc key1 ${two}, identity`],
      [
        `${machine}cluster: {aescbcEncryptionSecret: ${two}, secretboxEncryptionSecret: ${one}}`,
        `secretbox key2 ${one}, aescbc key1 ${two}, identity`,
      ],
      [`cluster: {secret: ${two}}\nsecrets: {secretboxencryptionsecret: ${one}}`, `secretbox key2 ${one}`],
      [JSON.stringify({ Secrets: { AESCBCEncryptionSecret: two } }), `aescbc key1 ${two}`],
    ] as const;
    for (const [text, providers] of cases) {
      assert.equal(providersIn(text), providers);
    }
  });

  const refused: readonly (readonly [string, string, RegExp])[] = [
    ['an empty file', '', /has no EncryptionConfiguration and no encryption keys/],
    ['a different document', `kind: Pod\nspec: {a: ${one}}`, /has no EncryptionConfiguration and no encryption keys/],
    ['a worker of Talos', `${machine}cluster: {secret: ${one}}`, /no encryption keys\. Choose that of a control plane/],
    ['two configurations', `a:\n${indent(configuration)}b:\n${indent(configurationWith(two))}`, /at lines 2 and 9\./],
    ['keys of Talos beside a configuration', `${talos}---\n${configuration}`, /different .* at lines 1 and 7\./],
    ['a redacted copy', talos.replace(one, '"******"'), /line 4, .* The secret was removed/],
    ['a file of SOPS', talos.replace(one, `ENC[AES256_GCM,data:${one},type:str]`), /encrypted with SOPS/],
    ['a short key', talos.replace(one, one.slice(0, 24)), /line 4, .* has 18 bytes, but must have 32/],
    ['a fault in a string', `a: 1\nb: ${btoa(configurationWith(`${one}!`))}`, /line 2, column 4\. .* not valid base64/],
    ['a broken document', `${talos}  a: [${one}`, /not valid YAML/],
    ['a wrong kind', configuration.replace('EncryptionConfiguration', 'Encryption'), /line 2, .* The kind must be/],
    ['many large strings', JSON.stringify(Array(5).fill(`${talos}a: [${'a,'.repeat(8000)}]`)), /too many values/],
    ['a hundred copies', `---\n${talos}`.repeat(100), /too many values/],
  ];
  for (const [name, text, sentence] of refused) {
    it(`are refused with the cause and without a secret for ${name}`, () => {
      assert.throws(
        () => extractEncryptionConfiguration(text),
        error => {
          const message = errorSentence(error, { all: [] });
          assert.match(message, sentence);
          assert.doesNotMatch(message + inspect(error, { depth: 9 }), /dGhpcnR5|YW5kIHRo|thirty/);
          return true;
        },
      );
    });
  }
});
