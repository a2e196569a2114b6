import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { expectationOf } from '#capabilities/encryption/audit/atRestState';
import { csvOfExport, jsonOfExport } from '#capabilities/encryption/audit/auditCapability';
import { type AuditedCluster, type AuditRecord, auditDocument } from '#capabilities/encryption/audit/auditDocument';
import { auditObjects } from '#capabilities/encryption/audit/auditObjects';
import { AuditRows } from '#capabilities/encryption/audit/auditRows';
import type { FindingView } from '#capabilities/encryption/audit/auditView';
import { findingView } from '#capabilities/encryption/audit/findingTexts';
import { viewOfReport } from '#capabilities/encryption/audit/viewOfReport';
import { bytesFromText, concatBytes } from '#core/base/bytes';
import { auditEncryption } from '#core/encryption/auditEncryption';
import type { AuditReport } from '#core/encryption/auditReport';
import { createEncryptionConfiguration } from '#core/encryption/createEncryptionConfiguration';
import { encryptAtRest } from '#core/encryption/encryptAtRest';
import { parseEncryptionConfiguration } from '#core/encryption/parseEncryptionConfiguration';
import { jsonText } from '#report/writers/dataFormats';
import { htmlOfReport } from '#report/writers/reportHtml';
import { markdownOfReport } from '#report/writers/reportMarkdown';
import { storedKeys } from '#test/support/kubernetesA';
import { MemoryReader } from '#test/support/memoryReader';
import { repositoryRoot } from '#test/support/repositoryRoot';

/** A value as the plugin `cloud` has it, whatever plugin wrote it. */
function renamed(value: Uint8Array): Uint8Array {
  const nameEnd = value.indexOf(0x3a, 'k8s:enc:kms:v2:'.length);
  return concatBytes(bytesFromText('k8s:enc:kms:v2:cloud'), value.subarray(nameEnd));
}

const fixture = join(repositoryRoot, 'test/fixtures/kubernetes-a');

describe('the view of an audit', () => {
  let report: AuditReport;
  const reader = new MemoryReader();
  reader.put(...storedKeys().map(({ key, value }) => [key, value] as const));
  const prefixes = ['/registry/secrets/', '/registry/configmaps/', '/registry/lab.example.com/'];
  const context = { isExpected: expectationOf(undefined), hasConfiguration: false };

  before(async () => {
    report = await auditEncryption(reader, { prefixes });
  });

  it('gives no advice that is only true of a running etcd', () => {
    const viewOf = (code: 'unusedKey' | 'earlierPlaintext', source: object) =>
      findingView(
        { code, severity: 'notice', examples: [], facts: { isProven: true, revision: '42' } },
        { ...context, report, ...source },
      );
    assert.match(viewOf('unusedKey', {}).explanation, /^You can remove it/);
    assert.match(viewOf('unusedKey', { isFile: true }).explanation, /Audit the cluster before/);
    assert.match(JSON.stringify(viewOf('earlierPlaintext', {})), /defrag/);
    assert.doesNotMatch(JSON.stringify(viewOf('earlierPlaintext', { isKine: true })), /defrag/);
  });

  it("has the figures of the fixture's own table", () => {
    const { resources } = viewOfReport(report, context);
    const figures = Object.fromEntries(
      resources.map(({ name, segments }) => {
        const byProvider: Record<string, number> = {};
        for (const { provider, count } of segments) {
          byProvider[provider] = (byProvider[provider] ?? 0) + count;
        }
        return [name, byProvider];
      }),
    );
    assert.deepEqual(figures, {
      secrets: { plaintext: 9, aescbc: 6, aesgcm: 3, secretbox: 4, kms: 3 },
      configmaps: { plaintext: 20, aesgcm: 2 },
      // The table counts both kinds of the group as one: 4 plaintext, 1 aescbc, 2 secretbox.
      'clusterthings.lab.example.com': { plaintext: 1 },
      'widgets.lab.example.com': { plaintext: 3, aescbc: 1, secretbox: 2 },
    });
  });

  it('counts the Secrets in plaintext, unless it was about other resources', async () => {
    const counted = async (...names: string[]) => {
      const registries = { found: ['/registry', '/other'], isComplete: true };
      const options = { registries, prefixes: names.map(name => bytesFromText(`${name}/`)) };
      return (await auditObjects(reader, new AuditRows(), options)).plaintextSecrets?.length;
    };
    assert.equal(await counted('/registry/configmaps', '/registry/secrets', '/other/secrets'), 9);
    assert.equal(await counted('/other/secrets'), 0);
    assert.equal(await counted('/registry/configmaps', '/unknown/secrets'), undefined);
  });

  it('is never good about something that was read in part', async () => {
    const key = bytesFromText('/registry/secrets/shop/db');
    const configuration = parseEncryptionConfiguration(createEncryptionConfiguration().text);
    const encrypted = new MemoryReader();
    encrypted.put([key, encryptAtRest(key, bytesFromText('{"kind":"Secret"}'), configuration).value]);
    const whole = await auditEncryption(encrypted, { configuration, includesOlderRevisions: false });
    const levelOf = (changes: Partial<typeof whole>) =>
      viewOfReport({ ...whole, ...changes }, { ...context, hasConfiguration: true }).verdict?.level;
    assert.equal(levelOf({}), 'good');
    assert.equal(levelOf({ logged: { files: 1, isComplete: false, resources: [] } }), 'information');
    assert.equal(levelOf({ earlier: { problem: 'call.timeout', resources: [] } }), 'information');
    const registries = { found: ['/registry'], isComplete: false };
    const partial = await auditEncryption(encrypted, { configuration, registries, includesOlderRevisions: false });
    assert.equal(levelOf(partial), 'warning');
  });

  it('calls ConfigMaps in clear no fault unless the configuration encrypts them', () => {
    const states = (isExpected: (resource: string) => boolean) =>
      viewOfReport(report, { ...context, isExpected, hasConfiguration: isExpected('configmaps') })
        .resources.find(({ name }) => name === 'configmaps')
        ?.segments.map(({ state }) => state);
    assert.deepEqual(states(expectationOf(undefined)), ['plain', 'labelled']);
    const configuration = parseEncryptionConfiguration(`
apiVersion: apiserver.config.k8s.io/v1
kind: EncryptionConfiguration
resources:
  - resources: [configmaps]
    providers:
      - secretbox: { keys: [{ name: a, secret: ${Buffer.alloc(32, 1).toString('base64')} }] }
      - identity: {}
`);
    assert.deepEqual(states(expectationOf(configuration)), ['plaintext', 'encrypted']);
  });

  it('offers a new configuration only where nothing is encrypted: without the keys in use it would lock the API server out', async () => {
    const actionsFor = (findings: readonly FindingView[]) =>
      findings.find(({ title }) => /^\d+ Secrets? in plaintext$/.test(title))?.actions;
    assert.deepEqual(actionsFor(viewOfReport(report, context).findings), ['chooseConfiguration']);
    const plain = new MemoryReader();
    plain.put(['/registry/secrets/a/plain', bytesFromText('{"kind":"Secret"}')]);
    const nothingEncrypted = await auditEncryption(plain, { prefixes });
    assert.deepEqual(actionsFor(viewOfReport(nothingEncrypted, context).findings), ['createConfiguration']);
  });

  it('does not count as encrypted what needs a KMS plugin that nobody asked', async () => {
    const configuration = parseEncryptionConfiguration(`
apiVersion: apiserver.config.k8s.io/v1
kind: EncryptionConfiguration
resources:
  - resources: [secrets]
    providers:
      - kms: { apiVersion: v2, name: cloud, endpoint: "unix:///a" }
      - secretbox: { keys: [{ name: a, secret: ${Buffer.alloc(32, 1).toString('base64')} }] }
`);
    const key = bytesFromText('/registry/secrets/a/local');
    const local = parseEncryptionConfiguration(`
apiVersion: apiserver.config.k8s.io/v1
kind: EncryptionConfiguration
resources:
  - resources: [secrets]
    providers:
      - secretbox: { keys: [{ name: a, secret: ${Buffer.alloc(32, 1).toString('base64')} }] }
`);
    const own = [key, encryptAtRest(key, bytesFromText('k8s\0plain'), local).value] as const;
    const cloud = storedKeys()
      .filter(({ value }) => Buffer.from(value.subarray(0, 15)).toString() === 'k8s:enc:kms:v2:')
      .map(({ value }, index) => [bytesFromText(`/registry/secrets/a/cloud-${index}`), renamed(value)] as const);
    assert.ok(cloud.length > 0);
    const sentenceOf = async (...values: readonly (readonly [Uint8Array, Uint8Array])[]) => {
      const source = new MemoryReader();
      source.put(...values);
      const audit = await auditEncryption(source, { prefixes, configuration });
      const { verdict, namespaces } = viewOfReport(audit, { ...context, hasConfiguration: true });
      assert.equal(namespaces[0]?.counts.labelled, cloud.length);
      return verdict;
    };
    const objects = cloud.length === 1 ? '1 Secret' : `${cloud.length} Secrets`;
    const both = await sentenceOf(own, ...cloud);
    assert.match(
      both?.sentence ?? '',
      new RegExp(`^Encrypted .*: 1 Secret\\. Labeled as encrypted, but not decrypted: ${objects}\\.`),
    );
    const alone = await sentenceOf(...cloud);
    assert.equal(alone?.sentence, `Labeled as encrypted, but not decrypted: ${objects}.`);
    assert.equal(alone?.level, 'information');
  });

  it('gives the commands against older plaintext only once they can remove all of it', () => {
    const finding = {
      code: 'earlierPlaintext',
      severity: 'warning',
      resource: 'secrets',
      count: 3,
      examples: [],
      facts: { revision: '42' },
    } as const;
    const viewWith = (findings: AuditReport['findings']) =>
      findingView(finding, {
        isExpected: () => true,
        report: { ...report, findings },
        etcdctl: (args, member = 'all') => `${member}: ${args.join(' ')}`,
        members: ['follower', 'leader'],
      });
    // With etcdctl's default of 5 s, two members of a large cluster are busy at a time.
    assert.deepEqual(viewWith([finding]).commands, [
      'all: --command-timeout=10m compaction --physical 42',
      'follower: --command-timeout=10m defrag',
      'leader: --command-timeout=10m defrag',
    ]);
    const plaintext = { code: 'plaintextObjects', severity: 'critical', resource: 'secrets', examples: [] } as const;
    const blocked = viewWith([plaintext, finding]);
    assert.deepEqual(blocked.commands, []);
    assert.match(blocked.explanation, /First encrypt the objects that are plaintext now/);
  });

  it('puts namespaces with something wrong first', () => {
    const { namespaces } = viewOfReport(report, context);
    const wrong = namespaces.map(({ counts }) => counts.plaintext + counts.stale + counts.unreadable);
    assert.deepEqual(
      wrong,
      [...wrong].sort((a, b) => b - a),
    );
    assert.ok(namespaces.some(({ name }) => name === 'shop'));
  });

  it('shows each object once, by the worst that is known of it', async () => {
    const secret = Buffer.alloc(32, 1).toString('base64');
    const configurationOf = (...providers: readonly string[]) =>
      parseEncryptionConfiguration(
        `---\n{apiVersion: apiserver.config.k8s.io/v1, kind: EncryptionConfiguration, resources: [{resources: [secrets], providers: [${providers.join(', ')}]}]}`,
      );
    const keys = (kind: string, ...names: readonly string[]) =>
      `{${kind}: {keys: [${names.map(name => `{name: ${name}, secret: "${secret}"}`).join(', ')}]}}`;
    const plain = bytesFromText('{"kind":"Secret"}');
    const under = (name: string, ...providers: readonly string[]) =>
      [name, encryptAtRest(bytesFromText(name), plain, configurationOf(...providers)).value] as const;
    const small = new MemoryReader();
    small.put(
      ['/registry/secrets/a/plain', plain],
      under('/registry/secrets/a/current', keys('aesgcm', 'new')),
      under('/registry/secrets/a/stale', keys('aesgcm', 'old')),
      under('/registry/secrets/a/lost', keys('aesgcm', 'lost')),
    );
    const shown = async (...providers: readonly string[]) => {
      const configuration = configurationOf(...providers);
      const { resources, namespaces, verdict, findings } = viewOfReport(
        await auditEncryption(small, { configuration }),
        { isExpected: expectationOf(configuration), hasConfiguration: true },
      );
      const states: Record<string, number> = {};
      for (const { state, count } of resources.flatMap(({ segments }) => segments)) {
        states[state] = (states[state] ?? 0) + count;
      }
      const group = namespaces[0];
      assert.equal(group?.total, 4);
      for (const [state, count] of Object.entries(group.counts)) {
        assert.equal(count, states[state] ?? 0, state);
      }
      return { states, verdict, findings };
    };
    const withIdentity = await shown(keys('aesgcm', 'new', 'old'), '{identity: {}}');
    assert.deepEqual(withIdentity.states, { plaintext: 1, encrypted: 1, stale: 1, unreadable: 1 });
    assert.equal(
      withIdentity.verdict?.detail,
      '2 of 3 encrypted objects were decrypted. Not checked: older revisions, free pages of the database files, write-ahead logs, backups.',
    );
    // `kubectl get` fails as long as one object is unreadable, and the rewrite begins with it.
    const stale = withIdentity.findings.find(({ state }) => state === 'stale');
    assert.deepEqual(stale?.commands, []);
    assert.match(stale?.explanation ?? '', /unreadable objects first/);
    const without = await shown(keys('aesgcm', 'new', 'old'));
    assert.deepEqual(without.states, { encrypted: 1, stale: 1, unreadable: 2 });
    const plainFirst = await shown('{identity: {}}', keys('aesgcm', 'new', 'old'));
    assert.deepEqual(plainFirst.states, { plaintext: 1, encrypted: 2, unreadable: 1 });
    const finding = plainFirst.findings.find(({ title }) => title.includes('become plaintext'));
    assert.deepEqual(finding?.commands, []);
  });

  it('knows a sentence for every finding with and without a configuration', async () => {
    const text = gunzipSync(readFileSync(join(fixture, 'encryption.yaml.gz'))).toString();
    const configuration = parseEncryptionConfiguration(text);
    const compared = await auditEncryption(reader, { prefixes, configuration });
    const { findings, verdict } = viewOfReport(compared, { ...context, hasConfiguration: true });
    assert.equal(findings.length, compared.findings.length);
    assert.ok(findings.length > 3);
    for (const { title, explanation, commands } of findings) {
      for (const sentence of [title, explanation, ...commands]) {
        assert.match(sentence, /\S/);
        assert.doesNotMatch(sentence, /[{}]|undefined/);
      }
    }
    assert.equal(verdict?.level, 'bad');
    assert.match(
      verdict?.detail ?? '',
      /^18 of 21 encrypted objects were decrypted\. 3 need a KMS plugin that is not reachable from here\./,
    );
  });

  it('leaves VS Code without a single value', () => {
    const secrets = [/S3cr3t-plain!/, /UzNjcjN0/, /shop-user-2/, /BEGIN (RSA |EC )?PRIVATE KEY/];
    const rows = report.resources.flatMap(({ resource }) => [
      {
        key: new TextEncoder().encode(`/registry/${resource}/=a,"b"`),
        resource,
        namespace: '=cmd|x',
        name: '-a,"b"',
        atRest: '',
        state: 'plaintext' as const,
        type: '',
      },
    ]);
    const { verdict, ...drawn } = viewOfReport(report, context);
    assert.ok(verdict);
    const view = {
      phase: 'done' as const,
      name: 'a|b',
      facts: [],
      objects: { listed: 4, omitted: 0 },
      verdict,
      ...drawn,
    };
    const record: AuditRecord = {
      connection: 'a|b',
      source: ['https://10.0.0.1:2379'],
      isSnapshot: false,
      clusterId: 'cdf818194e3a8c32',
      prefixes: [new TextEncoder().encode('/registry/secrets/')],
      startedAt: new Date(0),
      endedAt: new Date(1000),
      tool: 'etcdscope 1.2.3',
      author: 'me',
      previous: { level: 'bad', sentence: 'Worse.', summary: '', at: 0, figures: [['secrets', 'plaintext', 12]] },
    };
    const audit: AuditedCluster = { record, view, report, rows, omitted: 0, outcome: 'violated' };
    const markdown = markdownOfReport(auditDocument(audit));
    for (const text of [
      csvOfExport(audit),
      jsonText(jsonOfExport(audit)),
      markdown,
      htmlOfReport(auditDocument(audit)),
    ]) {
      for (const secret of secrets) {
        assert.doesNotMatch(text, secret);
      }
    }
    assert.match(
      csvOfExport(audit),
      /\r\n"\/registry\/secrets\/=a,""b""","secrets","'=cmd\|x","'-a,""b""","plaintext","",""\r\n/,
    );
    assert.match(markdown, /\| secrets \| plaintext \| plaintext \| 9 \|/);
    assert.match(markdown, /^# Encryption at Rest: a\\\|b$/m);
    // What, when, how sure, who, and what has changed.
    for (const answer of [
      /cdf818194e3a8c32/,
      /1970-01-01T00:00:01/,
      /only labels were checked/,
      /everyone with access/,
    ]) {
      assert.match(markdown.replaceAll(/\\/g, ''), answer);
    }
    assert.match(markdown, /\| secrets \| plaintext \| 12 \| 9 \|/);
    const named = {
      ...audit,
      record: { ...record, connection: 'admin@evil.example <script>alert(1)</script>' },
      view: { ...view, facts: ['https://evil.example www.evil.example'] },
    };
    assert.doesNotMatch(htmlOfReport(auditDocument(named)), /<script|<a /);
    assert.doesNotMatch(
      markdownOfReport(auditDocument(named)).replaceAll(/\\|`[^`]*`/g, ''),
      /@evil|:\/\/evil|www\.evil/,
      'no address is a link',
    );
    const parsed = JSON.parse(jsonText(jsonOfExport(audit))) as {
      report: { revision: string };
      objects: { key: string }[];
    };
    assert.equal(parsed.report.revision, String(report.revision));
    assert.equal(parsed.objects.length, report.resources.length);
  });
});
