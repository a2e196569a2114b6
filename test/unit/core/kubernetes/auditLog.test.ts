import assert from 'node:assert/strict';
import { groupBy } from '#core/base/collections';
import { AuditLog, findAuditUser, idOfAuditEntry, type SoughtWrite } from '#core/kubernetes/auditLog';

const start = Date.parse('2026-12-27T12:00:00Z');

function event(second: number, username: string, verb: string, more: object = {}): string {
  const time = new Date(start + second * 1000 + 200).toISOString();
  return JSON.stringify({
    ...{
      apiVersion: 'audit.k8s.io/v1',
      auditID: 'a',
      stage: 'ResponseComplete',
      requestURI: '/x',
      verb,
      user: { username },
    },
    ...{
      userAgent: 'kubectl/v1.34',
      responseStatus: { code: 200 },
      requestReceivedTimestamp: time,
      stageTimestamp: time,
    },
    objectRef: { resource: 'secrets', namespace: 'shop', name: 'db' },
    ...more,
  });
}

/** @param chunkBytes By default, every event spans several chunks. */
function logOf(files: Readonly<Record<string, string>>, chunkBytes = 100): AuditLog {
  return new AuditLog(async function* (path) {
    const bytes = Buffer.from(files[path] ?? '');
    const content = Array.from({ length: Math.ceil(bytes.length / chunkBytes) }, (_, at) =>
      bytes.subarray(at * chunkBytes, (at + 1) * chunkBytes),
    );
    yield { content };
  }, Object.keys(files));
}

async function entriesOf(lines: readonly string[]) {
  return logOf({ 'audit.log': lines.join('\n') }).read(() => true);
}

async function namesOf(
  lines: readonly string[],
  write: Partial<SoughtWrite>,
  second?: number,
): Promise<string | undefined> {
  const time = second === undefined ? undefined : start + second * 1000;
  const sought = { key: Buffer.from('/registry/secrets/shop/db'), action: 'changed', from: time, to: time, ...write };
  const user = findAuditUser(groupBy(await entriesOf(lines), idOfAuditEntry), sought, undefined);
  return user && `${user.names}${user.isCertain ? '!' : '?'}`;
}

describe('an audit log', () => {
  const forged = JSON.parse(event(6, 'forged', 'patch'));
  const lines = [
    event(5, 'alice', 'patch', { requestObject: { spec: forged, note: '}"{\\' } }),
    event(6, 'reader', 'get'),
    event(7, 'bjørn', 'delete'),
  ];
  // The items of a list have no apiVersion.
  const items = lines.map(line => ({ ...JSON.parse(line), apiVersion: undefined }));
  const list = { kind: 'EventList', apiVersion: 'audit.k8s.io/v1', metadata: {}, items };
  const usersIn = async (log: AuditLog) => (await log.read(() => true)).map(({ user }) => user);

  const forms = {
    'one event in each line': lines.join('\r\n'),
    'a prefix before each line': lines.map(line => `[pod/a "b] ${line}\n`).join(''),
    'the list that a webhook receives': JSON.stringify(list),
    'one list in each line': items.map(item => JSON.stringify({ ...list, items: [item] })).join('\n'),
    'an indented list': JSON.stringify(list, undefined, 2),
    'indented events': items.map(item => JSON.stringify(item, undefined, '\t')).join('\n'),
    'an array': `[${lines.join(',\n')}]`,
    'the records of a log collector': items.map(item => JSON.stringify({ host: { a: 1 }, log: item })).join('\n'),
  };
  for (const [name, text] of Object.entries(forms)) {
    it(`has the same writes as ${name}`, async () => {
      for (const chunkBytes of [1, 7, 100, 100_000]) {
        const log = logOf({ text }, chunkBytes);
        assert.deepEqual([await usersIn(log), log.isCut], [['alice', 'bjørn'], false]);
      }
    });
  }

  it('can be a list that is longer than any event', async () => {
    const reads = Array(200).fill({ ...items[1], requestURI: 'x'.repeat(100_000) });
    const log = logOf({ text: JSON.stringify({ ...list, items: [items[0], ...reads, items[2]] }) }, 65_536);
    assert.deepEqual([await usersIn(log), log.isCut], [['alice', 'bjørn'], false]);
  });

  it('loses only the event that is cut off, wherever that is, and says so', async () => {
    const cut = event(4, 'lost', 'patch');
    for (let length = cut.indexOf(':"a"'); length < cut.length; length++) {
      const log = logOf({ text: [cut.slice(0, length), ...lines].join('\n') });
      assert.deepEqual([await usersIn(log), log.isCut], [['alice', 'bjørn'], true]);
    }
  });

  it('names the paths that have no events', async () => {
    const others = { empty: '', server: '{"msg":"HTTP","auditID":"a"}', list: JSON.stringify({ ...list, items: [] }) };
    await assert.rejects(usersIn(logOf(others)), { facts: { path: 'empty, server, list', reason: 'noAuditLog' } });
    const log = logOf({ ...others, audit: lines.join('\n') });
    await usersIn(log);
    assert.deepEqual(log.pathsWithoutEvents, ['empty', 'server', 'list']);
  });
});

describe('the user of a write', () => {
  it('is not that of a request that has written nothing', async () => {
    const others = [
      event(5, 'denied', 'patch', { responseStatus: { code: 403 } }),
      event(5, 'dry', 'patch', { requestURI: '/x?dryRun=All' }),
      event(5, 'dry', 'delete', { requestObject: { dryRun: ['All'] } }),
      event(5, 'reader', 'get'),
      event(5, 'elsewhere', 'patch', {
        objectRef: { resource: 'secrets', apiGroup: 'x.io', namespace: 'shop', name: 'db' },
      }),
      event(60, 'later', 'patch'),
      '{"apiVersion":"audit.k8s.io/v1","verb":"patch", cut off',
    ];
    assert.equal(await namesOf(others, {}, 5), undefined);
    assert.equal(await namesOf([...others, `node-1 ${event(5, 'alice', 'patch')}`], {}, 5), 'alice?');
  });

  it('is one of several unless the manager or the revision decides', async () => {
    const response = (resourceVersion: string) => ({
      responseObject: { metadata: { resourceVersion }, data: { a: 'hush' } },
    });
    const lines = [
      event(5, 'alice', 'patch', response('7')),
      event(5, 'bob', 'update', { userAgent: 'helm/3', ...response('8') }),
    ];
    assert.deepEqual(
      [
        await namesOf(lines, {}, 5),
        await namesOf(lines, { writer: 'helm' }, 5),
        await namesOf(lines, { revision: 7n }, 5),
      ],
      ['alice,bob?', 'bob?', 'alice!'],
    );
    const repeated = [event(5, 'alice', 'patch'), event(25, 'unchanged', 'patch', response('7'))];
    assert.deepEqual(
      [await namesOf(repeated, { revision: 7n }, 5), await namesOf(repeated, {})],
      ['alice?', undefined],
    );
    const timedOut = event(5, 'slow', 'patch', { responseStatus: { code: 504 } });
    const after = [timedOut, event(5.5, 'unchanged', 'patch', response('7'))];
    assert.equal(await namesOf(after, { revision: 7n }, 5), 'slow,unchanged?');
    assert.doesNotMatch(JSON.stringify(await entriesOf(lines)), /hush/);
  });

  it('is proven only by the request that has made the change', async () => {
    const response = { responseObject: { metadata: { resourceVersion: '7' } } };
    const bystander = event(5.5, 'bystander', 'patch', response);
    for (const unusual of [{ requestURI: `/x?${'a'.repeat(9000)}` }, { requestObject: { dryRun: ['All'] } }]) {
      const writer = event(5, 'writer', 'patch', { ...response, ...unusual });
      assert.equal(await namesOf([writer, bystander], { revision: 7n }, 5), 'writer!');
    }
    const unchanged = event(5, 'bystander', 'update', { ...response, requestObject: response.responseObject });
    assert.equal(await namesOf([unchanged], { revision: 7n }, 5), undefined);
    assert.doesNotMatch(String(await namesOf([bystander], { revision: 7n, writer: 'helm' }, 5)), /!/);
    assert.equal(
      await namesOf([bystander, event(5.5, 'writer', 'patch', response)], { revision: 7n }, 5),
      'bystander,writer?',
    );
  });

  it('is who has begun the last deletion', async () => {
    const lines = [
      event(1, 'first', 'delete'),
      event(2, 'ci', 'create'),
      event(3, 'alice', 'delete'),
      event(4, 'kubelet', 'delete'),
    ];
    assert.equal(await namesOf(lines, { action: 'deleted' }), 'alice?');
    const all = event(3, 'controller', 'deletecollection', { objectRef: { resource: 'secrets', namespace: 'shop' } });
    const finishedBy = (userAgent: string) =>
      namesOf([all, event(4, 'last', 'delete', { userAgent })], { action: 'deleted' });
    // A collection can have had a selector, so it explains only what a kubelet has finished.
    assert.deepEqual([await finishedBy('kubelet/v1.34'), await finishedBy('kubectl/v1.34')], ['controller?', 'last?']);
  });
});
