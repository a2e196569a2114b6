import assert from 'node:assert/strict';
import { readObjectTables } from '#capabilities/browse/shared/objectTables';
import { bytesFromText, concatBytes, latin1FromBytes } from '#core/base/bytes';
import { prefixRange } from '#core/base/keyRange';
import { formatLeaseId } from '#core/base/keyValue';
import type { EtcdStore } from '#core/etcd/etcdStore';
import { openEtcd } from '#core/etcd/openEtcd';
import { listLevel } from '#core/keyspace/listLevel';
import { findLockName, findLocks } from '#core/keyspace/locks';
import { currentRevision, readKey } from '#core/keyspace/readKey';
import { parseLabelSelector } from '#core/kubernetes/labelSelectors';
import { measureCell } from '#core/kubernetes/tableCells';
import type { TableRowView, TableSort } from '#protocol/tableMessages';
import { keysText } from '#report/messageText';
import { putEntries } from '#test/bench/bulk/dataSets';
import { runCommandLine } from '#test/support/commandLine';
import { createRoute } from '#test/support/demo/applicationKeys';
import { type RunningEtcd, startEtcd } from '#test/support/etcd/index';
import { watchersOf } from '#test/support/etcd/watchers';
import { eventually } from '#test/support/eventually';
import { type SeededRandom, seededRandom } from '#test/support/seededRandom';
import { sourceOver } from '#test/support/sources';
import { podKey, podValue } from '#test/support/storedPods';
import { startTcpProxy, type TcpProxy } from '#test/support/tcpProxy';
import { LiveTable } from '#vscode/browse/table/liveTable';
import { openTableContent } from '#vscode/browse/table/tableContent';
import { summarizeRows } from '#vscode/browse/table/tableHeadingView';

const day = 86_400_000;

/** The filters, each with the selector for `get`, and with what the text of a row must satisfy. */
const filters: readonly { text: string; selector?: string; matches?: (line: string) => boolean }[] = [
  { text: '' },
  { text: 'WORKER-1', matches: line => line.includes('worker-1') },
  { text: '!Running', matches: line => !line.includes('Running') },
  { text: 'shop !pod-1', matches: line => line.includes('shop') && !line.includes('pod-1') },
  { text: 'is:unhealthy', matches: line => line.includes('BackOff') },
  { text: 'app=web', selector: 'app=web' },
  { text: 'app notin (web, db) shop', selector: 'app notin (web,db)', matches: line => line.includes('shop') },
  { text: '-l !app', selector: '!app' },
];

describe('a live table', function () {
  this.timeout(120_000);
  let etcd: RunningEtcd;
  let proxy: TcpProxy;
  /** The other client, which does not use the link. */
  let writer: EtcdStore;
  let linked: EtcdStore;
  let table: LiveTable;

  before(async () => {
    etcd = await startEtcd();
    proxy = await startTcpProxy(Number(new URL(etcd.endpoints[0] ?? '').port));
    writer = await openEtcd({ endpoints: etcd.endpoints });
    linked = await openEtcd({ endpoints: [`http://127.0.0.1:${proxy.port}`] });
  });
  afterEach(() => table?.dispose());
  after(async () => {
    linked?.close();
    writer?.close();
    await proxy?.close();
    await etcd?.stop();
  });

  async function open(prefix: string, source = sourceOver(linked)): Promise<void> {
    table = new LiveTable(await openTableContent(source, bytesFromText(prefix), {}), () => undefined);
    table.setViewport({ generation: 0, top: 0, visibleRows: 200 });
    table.follow();
  }

  const shownRows = (): readonly TableRowView[] => table.draw('').rows;

  /**
   * Makes changes while the table watches, while it is paused, or while its link is lost and the history is compacted.
   */
  async function disturb(round: number, change: () => Promise<void>): Promise<void> {
    if (round % 8 === 3) {
      proxy.stall();
      proxy.cut();
      await change();
      await etcd.etcdctl(['compact', String(await currentRevision(writer))]);
      await eventually(
        'the age of the rows',
        () => assert.match(summarizeRows(table).notice, /^Not current: .* Read .* ago/),
        30_000,
      );
      assert.ok(summarizeRows(table).isStale);
      proxy.resume();
    } else if (round % 8 === 6) {
      table.pause();
      await eventually('the end of the watch', async () => (await watchersOf(etcd)) === 0);
      await change();
      table.follow();
    } else {
      await change();
    }
  }

  async function changePods(random: SeededRandom): Promise<void> {
    for (let count = 0; count < 12; count++) {
      const pod = {
        namespace: random.pick(['shop', 'billing']),
        name: `pod-${random.below(25)}`,
        status: random.pick(['Running', 'Running', 'Pending', 'CrashLoopBackOff', 'ImagePullBackOff']),
        restarts: random.below(12),
        node: `worker-${random.below(12)}`,
        labels: random.pick<Record<string, string>>([{}, { app: 'web' }, { app: 'db' }, { app: 'cache' }]),
        // The text of these ages does not change during the test, and equal texts have equal times.
        createdAt: Math.floor(Date.now() / day) * day - (10 + random.below(30)) * day,
      };
      const action = random.below(10);
      if (action < 3) {
        await writer.delete(podKey(pod));
      }
      if (action > 1) {
        await writer.put(podKey(pod), action === 9 ? bytesFromText('k8s\0broken') : podValue(pod));
      }
    }
  }

  async function readPods(selector?: string) {
    const directories = [bytesFromText('/registry/pods/')];
    const labels = selector === undefined ? undefined : parseLabelSelector(selector);
    const { tables } = await readObjectTables(sourceOver(writer), { directories, selector: labels, width: 'wide' }, {});
    return tables[0] ?? assert.fail('no table');
  }

  function compareCells(one = '', other = ''): number {
    const measure = (cell: string) => measureCell(cell) ?? -1;
    return measure(one) - measure(other) || one.localeCompare(other, 'en', { numeric: true });
  }

  it('has the rows, cells, order and counts of a fresh `get`, also after a lost link and a compaction @slow', async () => {
    const random = seededRandom(120);
    await changePods(random);
    await open('/registry/pods/');
    assert.equal(summarizeRows(table).count, 'At least 0 Pods');
    for (let round = 0; round < 32; round++) {
      const { text, selector, matches = () => true } = random.pick(filters);
      const column = random.pick(['NAME', 'STATUS', 'RESTARTS', 'AGE', 'NODE', 'MESSAGE']);
      const sort: TableSort = { column, isDescending: random.below(2) === 0 };
      table.setFilter(text);
      table.setSort(sort);
      await disturb(round, () => changePods(random));
      const all = await readPods();
      const index = all.head.indexOf(column);
      const expected = (await readPods(selector)).rows
        .filter(({ cells, health }) => matches(cells.join(' ')) && !(selector && health === 'unreadable'))
        .map(({ cells }) => cells)
        .sort((one, other) => compareCells(one[index], other[index]) * (sort.isDescending ? -1 : 1));
      const counted = { bad: 'unhealthy', warning: 'with a warning', unreadable: 'not readable' };
      const problems = Object.entries(counted)
        .map(([health, words]) => `${all.rows.filter(row => row.health === health).length} ${words}`)
        .filter(each => !each.startsWith('0'));
      const total = `${all.rows.length} Pods`;
      const check = () => {
        const summary = summarizeRows(table);
        assert.deepEqual(
          table.columns.map(({ name }) => name),
          all.head,
        );
        assert.deepEqual(
          shownRows().map(({ cells }) => cells),
          expected,
        );
        assert.equal(summary.count, expected.length === all.rows.length ? total : `${expected.length} of ${total}`);
        assert.deepEqual(
          summary.problems.map(each => each.text),
          problems,
        );
        assert.equal(summary.isStale, false);
      };
      await eventually(`round ${round}, with '${text}' and by ${column}`, check, 30_000);
    }
  });

  it('has the values, leases and lock holders of a fresh read @slow', async () => {
    const random = seededRandom(121);
    const prefix = bytesFromText('/app/');
    const leases = await Promise.all([1, 2, 3, 4].map(hours => writer.leases.grant(hours * 36_000 + 1800)));
    const changeKeys = async () => {
      for (let count = 0; count < 8; count++) {
        const lease = random.pick(leases);
        const name = random.pick([
          'mode',
          'password',
          'leader',
          `jobs/${lease.toString(16)}`,
          `jobs/a/${lease.toString(16)}`,
        ]);
        const key = bytesFromText(`/app/${name}`);
        const value = bytesFromText(random.pick(['green', 'blue', '', 'long '.repeat(20)]));
        if (random.below(3) === 0) {
          await writer.delete(key);
        } else {
          await writer.put(key, value, { lease: random.pick([lease, lease, 0n]) });
        }
      }
    };
    await open('/app/');
    table.setView({ isFlat: true });
    for (let round = 0; round < 16; round++) {
      await disturb(round, changeKeys);
      const { locks } = await findLocks(writer, { prefix });
      const expected = (await writer.range(prefixRange(prefix))).keyValues.map(stored => {
        const name = latin1FromBytes(stored.key).slice(prefix.length);
        const value = latin1FromBytes(stored.value);
        const short = name === 'password' ? '(hidden)' : value.trim();
        const lock = locks.find(each => latin1FromBytes(each.name) === findLockName(stored)?.replace(/\/$/, ''));
        const role = lock?.keys[0]?.createRevision === stored.createRevision ? 'holder' : 'waiting';
        const hours = 10 * (leases.indexOf(stored.lease) + 1);
        const ofLease =
          stored.lease === 0n ? ['', '', ''] : [`${hours}h`, lock ? role : '', formatLeaseId(stored.lease)];
        return [name, short, ...ofLease];
      });
      await eventually(
        `round ${round}`,
        () =>
          assert.deepEqual(
            shownRows().map(({ cells }) => cells),
            expected,
          ),
        30_000,
      );
    }
  });

  it('has the directories and the fields of a fresh read @slow', async () => {
    const random = seededRandom(142);
    const changeRoutes = async () => {
      for (let count = 0; count < 8; count++) {
        const { key, value } = createRoute(random.below(12));
        const name = bytesFromText(key.replace('/routes/', random.pick(['/', '/', '/old/', '/new/a/'])));
        if (random.below(3) === 0) {
          await writer.delete(name);
        } else {
          await writer.put(name, bytesFromText(value));
        }
      }
    };
    await open('/gateway/');
    table.setView({ fields: [['name'], ['upstream', 'type']] });
    for (let round = 0; round < 16; round++) {
      await disturb(round, changeRoutes);
      const { children } = await listLevel(writer, bytesFromText('/gateway/'), { limit: 100 });
      const expected: string[][] = [];
      for (const { key, name, isLeaf, count } of children) {
        const route = isLeaf && JSON.parse(latin1FromBytes((await readKey(writer, key))?.value ?? assert.fail()));
        expected.push(route ? [name, route.name, 'roundrobin', ''] : [`${name}/`, '', '', `<${keysText(count)}>`]);
      }
      const readCells = () => shownRows().map(({ cells }) => cells.slice(0, 4));
      await eventually(`round ${round}`, () => assert.deepEqual(readCells(), expected), 30_000);
    }
  });

  it('shows the fields that tell routes apart, as `list -o wide` does, and searches their values', async () => {
    for (const { key, value } of Array.from({ length: 40 }, (_, index) => createRoute(index))) {
      await writer.put(bytesFromText(`/one${key}`), bytesFromText(value));
    }
    await open('/one/gateway/routes/');
    await eventually('the rows', () => assert.equal(shownRows().length, 40));
    const titles = table.columns.filter(({ length }) => length > 0).map(({ name }) => name);
    assert.deepEqual(titles, ['KEY', 'name', 'uri', 'upstream.nodes', 'status']);
    const { stdout } = await runCommandLine([
      'list',
      '/one/gateway/routes/',
      '-o',
      'wide',
      '--endpoints',
      etcd.endpoints.join(),
    ]);
    const [head, ...lines] = stdout
      .trimEnd()
      .split('\n')
      .map(line => line.split(/ +/));
    assert.deepEqual(head, [...titles, 'LEASE', 'REVISION']);
    assert.deepEqual(
      lines.map(cells => cells.slice(1, 5)),
      shownRows().map(({ cells }) => cells.slice(1, 5)),
    );
    const counts = {
      'payments.shop': 3,
      'limit-count': 13,
      'status=0': 5,
      'status!=1': 5,
      'cart-list|cart1-list': 2,
      '!methods=GET': 13,
    };
    for (const [filter, count] of Object.entries(counts)) {
      table.setFilter(filter);
      assert.equal(shownRows().length, count, filter);
    }
  });

  it('searches the keys within directories, and says which values it could not search', async () => {
    const values = {
      'a/one': 'needle',
      'a/b/two': 'x: needle\ntoken: y\n',
      'a/bytes': '\0needle',
      'a/password': 'needle',
      large: 'needle'.repeat(20_000),
    };
    for (const [name, value] of Object.entries(values)) {
      await writer.put(bytesFromText(`/gaps/${name}`), bytesFromText(value));
    }
    await open('/gaps/');
    const names = () => shownRows().map(({ cells }) => cells[0]);
    await eventually('the rows', () => assert.deepEqual(names(), ['a/', 'large']));
    assert.equal(summarizeRows(table).count, '5 keys');
    table.setFilter('needle');
    assert.deepEqual(names(), ['a/b/two', 'a/one']);
    assert.equal(
      summarizeRows(table).notice,
      'Not searched: the large values of 1 key; the binary values of 1 key; the hidden values of 1 key; the hidden fields of 1 key.',
    );
  });

  it('parses the values of a large table when they are shown, filtered or sorted', async () => {
    const count = 3000;
    const random = seededRandom(167);
    const entries = Array.from({ length: count }, (_, index) => ({
      name: String(index).padStart(4, '0'),
      weight: random.below(100_000),
      color: random.pick(['red', 'green']),
      ...(index % 100 === 0 && { password: 'never-shown' }),
    }));
    const puts = entries.map(({ name, ...value }) => ({ key: `/lazy/${name}`, value: JSON.stringify(value) }));
    await putEntries(etcd.endpoints[0] ?? '', puts);
    const listed = () => table.list.slice().map(({ row }) => row.cells);
    const reopen = async () => {
      table?.dispose();
      await open('/lazy/');
      table.setView({ fields: [['weight'], ['password']] });
      await eventually('the rows', () => table.freshness.kind === 'live');
    };

    await reopen();
    table.move('last', false);
    assert.deepEqual(shownRows().at(-1)?.cells.slice(0, 2), ['2999', String(entries.at(-1)?.weight)]);
    assert.ok(listed().filter(({ value }) => value).length < count / 2);
    assert.equal(summarizeRows(table).notice, '');

    table.setFilter('!is:leased !IS:LOCK');
    assert.deepEqual([listed().length, table.awaitedValues, summarizeRows(table).notice], [count, 0, '']);
    assert.ok(listed().filter(({ value }) => value).length < count / 2);

    const red = entries.filter(({ color }) => color === 'red').map(({ name }) => name);
    table.setFilter('!green');
    assert.ok(listed().every(({ name }) => red.includes(name)));
    assert.match(summarizeRows(table).notice, /^Still reading the values of [\d,]+ keys…/);
    await eventually('all values', () => table.awaitedValues === 0);
    assert.deepEqual(
      listed().map(({ name }) => name),
      red,
    );
    assert.equal(summarizeRows(table).notice, 'Not searched: the hidden fields of 30 keys.');

    await reopen();
    table.setSort({ column: 'weight', isDescending: true });
    const weights = entries.map(({ weight }) => weight).sort((one, other) => other - one);
    await eventually('the order', () =>
      assert.deepEqual(
        listed().map(({ cells }) => Number(cells[1])),
        weights,
      ),
    );
    assert.doesNotMatch(JSON.stringify(listed()), /never-shown/);
  });

  it('notices that a lease was renewed @slow', async () => {
    const lease = await writer.leases.grant(20);
    await writer.put(bytesFromText('/renewed/key'), bytesFromText('value'), { lease });
    await open('/renewed/');
    const remaining = () => measureCell(shownRows()[0]?.cells[2] ?? '') ?? assert.fail('no time');
    await eventually('the time to count down', () => remaining() <= 13, 15_000);
    await etcd.etcdctl(['lease', 'keep-alive', '--once', formatLeaseId(lease)]);
    await eventually('the renewal', () => remaining() > 14);
  });

  it('says which Secrets are in plaintext', async () => {
    const key = bytesFromText('/registry/secrets/shop/token');
    const secret = { apiVersion: 'v1', kind: 'Secret', metadata: { name: 'token' }, type: 'Opaque' };
    await writer.put(key, bytesFromText(JSON.stringify(secret)));
    await open('/registry/secrets/shop/');
    await eventually('plaintext', () => assert.equal(shownRows()[0]?.cells.at(-1), 'plaintext'));
    assert.deepEqual(summarizeRows(table).problems, [{ state: 'plaintext', text: '1 in plaintext' }]);
    await writer.put(key, concatBytes(bytesFromText('k8s:enc:aescbc:v1:key1:'), seededRandom(1).bytes(96)));
    await eventually('the provider', () => assert.equal(shownRows()[0]?.cells.at(-1), 'aescbc'));
    assert.deepEqual(summarizeRows(table).problems, [{ state: 'unreadable', text: '1 not readable' }]);
  });

  it('hides credentials in the columns of a custom resource, in Events and behind escapes', async () => {
    const put = (key: string, object: object | string) =>
      writer.put(bytesFromText(key), bytesFromText(typeof object === 'string' ? object : JSON.stringify(object)));
    const spec = {
      password: 'hunter1',
      p: 'hunter6',
      url: 'pg://u:hunter2@h/d',
      auth: { token: 'hunter3' },
      secretName: 'db-login',
    };
    const titles: Record<string, string> = { p: 'Password', secretName: 'Secret' };
    const columns = Object.keys(spec).map(name => ({
      name: titles[name] ?? name,
      type: 'string',
      jsonPath: `.spec.${name}`,
    }));
    await put('/registry/apiextensions.k8s.io/customresourcedefinitions/dbs.example.com', {
      apiVersion: 'apiextensions.k8s.io/v1',
      kind: 'CustomResourceDefinition',
      spec: { versions: [{ storage: true, additionalPrinterColumns: columns }] },
    });
    await put('/registry/example.com/dbs/shop/one', { apiVersion: 'example.com/v1', kind: 'Db', metadata: {}, spec });
    await put('/registry/events/shop/e', {
      apiVersion: 'v1',
      kind: 'Event',
      message: 'Error: secret: not found, pg://u:hunter4@h/d',
    });
    await put('/escaped/config', '{"pass\\u0077ord":"hunter5"}');
    const harmless = {
      '/registry/example.com/dbs/': 'db-login',
      '/registry/events/': 'not found',
      '/escaped/': 'config',
    };
    for (const [prefix, text] of Object.entries(harmless)) {
      await open(prefix);
      const line = await eventually('the row', () => table.draw('').rows[0]?.cells.join(' ') ?? assert.fail());
      assert.ok(line.includes(text) && !line.includes('hunter'), line);
      table.dispose();
    }
  });
});
