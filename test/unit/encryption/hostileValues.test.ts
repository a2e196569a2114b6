import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { auditObjects } from '#capabilities/encryption/audit/auditObjects';
import { AuditRows } from '#capabilities/encryption/audit/auditRows';
import { viewOfReport } from '#capabilities/encryption/audit/viewOfReport';
import { bytesFromText, concatBytes } from '#core/base/bytes';
import { encryptAtRest } from '#core/encryption/encryptAtRest';
import type { EncryptionConfiguration } from '#core/encryption/encryptionConfiguration';
import { parseEncryptionConfiguration } from '#core/encryption/parseEncryptionConfiguration';
import { type KeyChange, MemoryReader } from '#test/support/memoryReader';
import { assertBounded } from '../protocol/assertBounded';

const plain = bytesFromText('{"apiVersion":"v1","kind":"Secret","metadata":{}}');
const secret = Buffer.alloc(32, 1).toString('base64');
const configuration = parseEncryptionConfiguration(
  `---\n{apiVersion: apiserver.config.k8s.io/v1, kind: EncryptionConfiguration, resources: [{resources: [secrets], providers: [{secretbox: {keys: [{name: key, secret: "${secret}"}]}}, {identity: {}}]}]}`,
);

const keyOf = (name: string) => bytesFromText(`/registry/secrets/${name}`);
/** What only looks encrypted, under a key that its writer made up. */
const underForeignKey = (index: number): KeyChange => [
  keyOf(`a/foreign-${index}`),
  concatBytes(bytesFromText(`k8s:enc:secretbox:v1:key-${index}:`), createHash('sha512').update(String(index)).digest()),
];
const encrypted = (name: string): KeyChange => [keyOf(name), encryptAtRest(keyOf(name), plain, configuration).value];

/** The panel's view and rows of an audit, as they arrive on its page. */
async function audited(values: readonly KeyChange[], given?: EncryptionConfiguration) {
  const reader = new MemoryReader();
  reader.put(...values);
  const objects = new AuditRows();
  const { report, isExpected } = await auditObjects(reader, objects, { prefixes: [keyOf('')], configuration: given });
  const drawn = viewOfReport(report, { isExpected, hasConfiguration: given !== undefined });
  const rows = objects.page({ from: 0, limit: 500, sort: 'state', descending: false, text: '' });
  assertBounded([drawn, rows], { maxCharacters: 4_000, maxItems: 1_000 });
  return { ...drawn, rows: rows.rows };
}

describe('the audit of values that are made to mislead it', () => {
  it('finds plaintext behind any number of names of keys', async () => {
    const foreign = Array.from({ length: 300 }, (_, index) => underForeignKey(index));
    const values = [...foreign, [keyOf('z/plain'), plain], encrypted('z/fine')] as const;
    const { verdict } = await audited(values);
    assert.equal(verdict?.sentence, 'Not encrypted: 1 of 302 Secrets.');
    const withKeys = await audited(
      values.filter(([key]) => !Buffer.from(key).includes('plain')),
      configuration,
    );
    assert.equal(
      withKeys.verdict?.sentence,
      'With this EncryptionConfiguration, the API server cannot read 300 of 301 Secrets.',
    );
  });

  it('counts plaintext behind a label once, and other plaintext beside it', async () => {
    const fake: KeyChange = [keyOf('a/fake'), concatBytes(bytesFromText('k8s:enc:aescbc:v1:key1:'), plain)];
    const { namespaces } = await audited([fake, [keyOf('b/one'), plain], [keyOf('b/two'), plain]]);
    assert.deepEqual(
      namespaces.map(({ name, counts }) => [name, counts.plaintext, counts.unreadable, counts.labelled]),
      [
        ['b', 2, 0, 0],
        ['a', 0, 1, 0],
      ],
    );
  });

  it('takes what is below the directory of Secrets for a Secret, whatever its name', async () => {
    const name = concatBytes(keyOf('default/bad'), Uint8Array.of(0xff, 0xfe));
    const { verdict, rows } = await audited([encrypted('default/fine'), [name, plain]], configuration);
    assert.equal(verdict?.sentence, 'Not encrypted: 1 of 2 Secrets.');
    assert.deepEqual(
      rows.map(({ resource, state }) => [resource, state]),
      [
        ['secrets', 'plaintext'],
        ['secrets', 'encrypted'],
      ],
    );
  });

  it('shows rows of names that are as long as a key can be', async () => {
    const { rows } = await audited([[keyOf(`default/${'n'.repeat(100_000)}`), plain]]);
    assert.equal(rows.length, 1);
  });

  it('draws the worst first where there are more keys than the bar of a resource shows', async () => {
    const foreign = Array.from({ length: 90 }, (_, index) => [underForeignKey(index), underForeignKey(index + 90)]);
    const { resources } = await audited([...foreign.flat(), [keyOf('z/plain'), plain]]);
    assert.deepEqual(
      resources[0]?.segments.slice(0, 2).map(({ state }) => state),
      ['plaintext', 'labelled'],
    );
  });
});
