import assert from 'node:assert/strict';
import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { bytesFromText } from '#core/base/bytes';
import { type ErrorCode, type ErrorFacts, EtcdscopeError } from '#core/base/errors';
import { type KeyRange, prefixRange } from '#core/base/keyRange';
import type { ReadableKeyspace, WritableKeys } from '#core/keyspace/readableKeyspace';
import { unitedSpans } from '#core/keyspace/spans';
import { errorTexts } from '#report/errors/allErrorTexts';
import { errorSentence } from '#report/errors/errorSentences';
import { errorSubject } from '#report/errors/errorSubject';
import { plainSentence } from '#report/errors/plainSentence';
import { withoutWindowAdvice } from '#report/errors/windowAdvice';
import { repositoryRoot } from '#test/support/repositoryRoot';
import type { Connection } from '#vscode/shared/connections/connection';

const endpoint = 'https://10.0.0.1:2379';
const production: Connection = {
  configuration: { id: 'prod', name: 'Production', endpoints: [endpoint] },
  state: { kind: 'disconnected' },
};
const connections = { all: [production] };
const texts = errorTexts();
const codes = Object.keys(texts) as ErrorCode[];

/** VS Code shows equal messages once. */
describe('the message about a replaced cluster', () => {
  it('is the same for the connection that notices it and for every command that fails because of it', () => {
    const replacement = new EtcdscopeError('cluster.replaced', { revision: 4711n, actual: 17n });
    const all = [
      { ...production, configuration: { ...production.configuration, endpoints: [endpoint, 'b'] }, replacement },
    ];
    const errors = [
      replacement,
      ...[{ connectionId: 'prod' }, { endpoint }, { connectionId: 'prod', key: '/a', endpoint }].map(
        facts => new EtcdscopeError('cluster.replaced', facts),
      ),
    ];
    const sentences = errors.map(error => texts['cluster.replaced'].sentence(errorSubject(error, { all })));
    assert.match(sentences[0] ?? '', /^'Production' .* was at revision 4,711 and is now at revision 17\./);
    assert.equal(new Set(sentences).size, 1, sentences.join('\n'));
  });
});

function sentenceOf(code: ErrorCode, facts: ErrorFacts): string {
  return texts[code].sentence(errorSubject(new EtcdscopeError(code, facts), connections));
}

/** What core and host tell with each code, where a sentence has to repeat it. */
const factsByCode: Partial<Record<ErrorCode, ErrorFacts>> = {
  'tls.expired': { validTo: 'Jan 1 00:00:00 2024 GMT' },
  'tls.notYetValid': { validFrom: 'Jan 1 00:00:00 2044 GMT' },
  'tls.wrongHost': { names: 'DNS:etcd.example.com' },
  'tls.other': { reason: 'ERR_SSL_NO_PROTOCOLS' },
  'tls.badCertificateFile': { path: '/pki/ca.crt' },
  'key.notFound': { key: '/registry/pods/a' },
  'key.conflict': { key: '/registry/pods/a', expected: 4711n, actual: 4712n },
  'key.invalid': { key: '/registry/pods/a' },
  'key.tooMany': { key: '/registry/pods/' },
  'lease.notFound': { key: '/registry/pods/a' },
  'revision.compacted': { revision: 4711n },
  'revision.future': { revision: 4711n },
  'cluster.replaced': { revision: 4711n, actual: 17n },
  'request.tooLarge': { key: '/registry/pods/a', size: 1600000 },
  'message.tooLarge': { key: '/registry/pods/a', limit: 67108864 },
  'auth.failed': { username: 'alice' },
  'auth.permissionDenied': { key: '/registry/pods/a', username: 'alice' },
  'call.failed': { status: 'INTERNAL' },
  'call.unsupported': { server: 'etcdserver: not capable' },
  'file.unreadable': { path: '/pki/ca.crt', reason: 'ENOENT' },
  'file.unwritable': { path: '/keys.json', reason: 'ENOSPC' },
  'plan.invalid': { path: '/plan.jsonl', reason: 'damaged', line: 7 },
  'folder.invalid': { path: '/config', reason: 'sameKey', found: 'a.json' },
  'folder.uncommitted': { path: '/config', count: 2, names: 'a.json, b.json' },
  'project.invalid': { path: '/.etcdscope.json', reason: 'syntax', line: 7 },
  'dump.partial': { path: '/keys.json', count: 62, needed: 600 },
  'dump.invalid': { path: '/keys.json', line: 7 },
  'input.badLease': { name: '10' },
  'edit.invalid': { key: '/registry/pods/a', line: 7 },
  'input.badTime': { time: '02:40', oldest: '2026-12-24 03:00:00 UTC' },
  'search.badPattern': { reason: 'Unterminated group' },
  'snapshot.unreadable': { path: '/backup/etcd.db', reason: 'ENOENT' },
  'snapshot.notDatabase': { path: '/backup/etcd.db', reason: 'magic' },
  'encryption.badConfiguration': { line: 7, column: 21, path: 'resources[0].providers[1]', reason: 'noProvider' },
  'encryption.malformed': { provider: 'aesgcm', version: 'v1', keyName: 'gcm-128', offset: 27, reason: 'shortBody' },
  'encryption.unknownProvider': { provider: 'rot13', version: 'v9', keyName: 'key1' },
  'encryption.keyMissing': { provider: 'aescbc', version: 'v1', keyName: 'key1' },
  'encryption.decryptionFailed': { provider: 'aesgcm', version: 'v1', keyName: 'key1', tried: 2, reason: 'badTag' },
  'encryption.kmsRequired': { version: 'v2', keyName: 'vault', provider: 'kms', socket: 'unix:///run/kms.sock' },
  'encryption.kmsFailed': { version: 'v2', keyName: 'vault', provider: 'kms', socket: 'unix:///run/kms.sock' },
  'log.valueMissing': { revision: 4711n },
  'snapshot.damaged': { path: '/backup/etcd.db', unreadablePages: 3, page: 17, reason: 'wrongId' },
};
const aboutWindow =
  /Refresh|the log for|\bEdit |edit the connection|Connect again|the extension|editor|open History|Export Keys|…"/;
/** These are about the user's own text or wish, and about no cluster. */
const withoutCluster: readonly ErrorCode[] = [
  'key.invalid',
  'edit.invalid',
  'file.noTemporaryFolder',
  'file.unwritable',
  'operation.badInput',
  'encryption.locked',
  ...codes.filter(code => code.startsWith('input.')),
  ...codes.filter(code => code.startsWith('plan.')),
  'cancelled',
  ...codes.filter(code => /^(snapshot|log|dump|encryption|search|folder|project)\./.test(code)),
];

describe('error sentences', () => {
  it('exist for every code, as whole sentences', () => {
    for (const code of codes) {
      const sentence = sentenceOf(code, { connectionId: 'prod', ...factsByCode[code] });
      assert.match(sentence, /^[\p{Lu}'/].{12,}[.]$/u, `${code}: ${sentence}`);
      assert.doesNotMatch(sentence, /undefined|null|\{\w+\}|\bNaN\b| {2}/, `${code}: ${sentence}`);
    }
  });

  it('name the cluster and their facts', () => {
    for (const code of codes) {
      const facts = factsByCode[code] ?? {};
      const sentence = sentenceOf(code, { connectionId: 'prod', ...facts });
      if (!withoutCluster.includes(code)) {
        assert.ok(sentence.includes('Production'), `${code}: ${sentence}`);
        assert.ok(sentence.includes(endpoint), `${code}: ${sentence}`);
      }
      for (const [name, value] of Object.entries(facts)) {
        const text = typeof value === 'bigint' ? value.toLocaleString('en') : String(value);
        assert.ok(name === 'reason' || sentence.includes(text), `${code} lacks ${name}: ${sentence}`);
      }
    }
  });

  it('give no advice about a window in a terminal', () => {
    for (const code of codes) {
      const error = new EtcdscopeError(code, { connectionId: 'prod', ...factsByCode[code] });
      assert.doesNotMatch(plainSentence(error, connections), aboutWindow, code);
    }
  });

  it('give no such advice for any reason', async () => {
    const folder = join(repositoryRoot, 'src/report/errors/texts');
    for (const file of await readdir(folder)) {
      const source = await readFile(join(folder, file), 'utf8');
      for (const [, , text] of source.matchAll(/l10n\.t\(\s*(['"])(.*?)\1/g)) {
        assert.doesNotMatch(withoutWindowAdvice(`It has failed. ${text}`), aboutWindow, file);
      }
    }
  });

  it('write the words for an unknown name in lowercase inside a sentence', () => {
    for (const code of codes) {
      const sentence = errorSentence(new EtcdscopeError(code), { all: [] });
      assert.doesNotMatch(sentence, /[^.] The (cluster|key)\b|(^|\. )the /, code);
    }
  });

  it('read well without any fact', () => {
    for (const code of codes) {
      const sentence = texts[code].sentence(errorSubject(new EtcdscopeError(code), { all: [] }));
      assert.match(sentence, /^[\p{Lu}].{12,}[.]$/u, `${code}: ${sentence}`);
      assert.doesNotMatch(sentence, /undefined|null|\{\w+\}|\bNaN\b| {2}/, `${code}: ${sentence}`);
    }
  });

  it('differ from code to code, as do their short forms within a family', () => {
    const sentences = codes.map(code => sentenceOf(code, { connectionId: 'prod' }));
    assert.equal(new Set(sentences).size, codes.length);
    for (const code of codes) {
      assert.match(texts[code].summary, /^[^.]{3,32}$/, code);
    }
  });

  it('find the connection by its endpoint where no id is told', () => {
    assert.match(
      sentenceOf('connection.refused', { endpoint }),
      /^'Production' \(https:\/\/10\.0\.0\.1:2379\) refused/,
    );
    assert.match(sentenceOf('connection.refused', { endpoint: 'http://a:1' }), /^http:\/\/a:1 refused/);
  });

  it('name the member that the error is about', () => {
    const facts = { connectionId: 'prod', endpoint: 'https://10.0.0.9:2379' };
    assert.match(sentenceOf('connection.timeout', facts), /'Production' \(https:\/\/10\.0\.0\.9:2379\)/);
  });

  it('say what a user with limited permissions can read', () => {
    const knownParts = unitedSpans([
      prefixRange(bytesFromText('/team/')),
      { key: bytesFromText('/motd') },
      { key: bytesFromText('a'), rangeEnd: bytesFromText('f') },
      { key: bytesFromText('x') },
    ]);
    const configuration = { ...production.configuration, username: 'alice' };
    const readable = { knownParts } as ReadableKeyspace;
    const limited = { configuration, source: { readable } };
    const error = new EtcdscopeError('auth.permissionDenied', { endpoint });
    assert.equal(
      texts[error.code].sentence(errorSubject(error, { all: [limited] })),
      "Permission denied on 'Production' (https://10.0.0.1:2379). The user is alice. Keys that this user can read: the key '/motd', the prefix '/team/', the keys from 'a' to before 'f' and 1 more. Ask for a role with that permission, or connect as a different user.",
    );
  });

  it('say what a user can write, not read, if a write was refused', () => {
    const sentenceFor = (parts: readonly KeyRange[]) => {
      const reader = { knownParts: unitedSpans([{ key: bytesFromText('/motd') }]) } as ReadableKeyspace;
      const writable = { knownParts: unitedSpans(parts) } as WritableKeys;
      const source = { readable: reader, writable };
      const connections = { all: [{ configuration: production.configuration, source }] };
      const error = new EtcdscopeError('auth.permissionDenied', { endpoint, key: '/motd', access: 'write' });
      return texts[error.code].sentence(errorSubject(error, connections));
    };
    assert.match(
      sentenceFor([prefixRange(bytesFromText('/team/'))]),
      /Keys that this user can write: the prefix '\/team\/'\. Ask/,
    );
    assert.match(sentenceFor([]), /Keys that this user can write: none\. Ask/);
  });

  it('cut a key of a megabyte', () => {
    const sentence = sentenceOf('key.notFound', { connectionId: 'prod', key: 'k'.repeat(1 << 20) });
    assert.ok(sentence.length < 500, String(sentence.length));
    assert.match(sentence, /…'/);
  });

  it('tell conflicts apart: changed, deleted, created, many', () => {
    const conflict = (facts: ErrorFacts) => sentenceOf('key.conflict', { connectionId: 'prod', key: '/a', ...facts });
    assert.match(conflict({ expected: 5n, actual: 0n }), /revision 5 and has been deleted since/);
    assert.match(conflict({ expected: 0n, actual: 9n }), /did not exist before/);
    assert.match(conflict({ expected: 5n, actual: 9n, changed: 3 }), /^Nothing was deleted: 3 keys/);
  });

  it('do not suggest to repeat a write whose outcome is unknown', () => {
    for (const code of ['connection.lost', 'connection.closed', 'call.timeout'] as const) {
      assert.match(sentenceOf(code, { connectionId: 'prod' }), /try again/i);
      assert.doesNotMatch(sentenceOf(code, { connectionId: 'prod', outcome: 'unknown' }), /try again/i);
    }
  });

  it('say why a file cannot be read', () => {
    const file = (reason: string) => sentenceOf('file.unreadable', { connectionId: 'prod', path: '/ca.crt', reason });
    assert.match(file('ENOENT'), /^\/ca\.crt does not exist/);
    assert.match(file('EACCES'), /^The user that runs etcdscope cannot read/);
    assert.match(file('tooLarge'), /too large/);
    assert.match(file('EIO'), /^\/ca\.crt cannot be read/);
  });

  it('tells what became of a snapshot file, and what of it is still there', () => {
    const sentence = (change: string) => sentenceOf('snapshot.changed', { path: '/backup/etcd.db', change });
    assert.match(sentence('deleted'), /^\/backup\/etcd\.db was deleted or moved .* until you close it\.$/);
    assert.match(sentence('replaced'), /was replaced .* open it again to see the new one\.$/);
    assert.match(sentence('shorter'), /truncated .* Use a different copy\.$/);
    assert.match(sentence('written'), /possibly by a running etcd server/);
  });
});
