import assert from 'node:assert/strict';
import { EtcdscopeError } from '#core/base/errors';
import { MemoryReader } from '#test/support/memoryReader';
import { ConnectionTree } from '#vscode/browse/connectionTree';
import { maxRowsOfLevel } from '#vscode/browse/levelPages';
import type { ConnectionNode, LoadedLevel, ParentNode } from '#vscode/browse/treeNode';
import { rowText } from './treeText';

const root: ConnectionNode = { kind: 'connection', connectionId: 'a', disconnects: 0 };

function treeOver(reader: MemoryReader, maxRowsKept?: number): ConnectionTree {
  return new ConnectionTree(root, reader, {
    delimiter: '/',
    pageSize: () => 100,
    ...(maxRowsKept !== undefined && { maxRowsKept }),
  });
}

async function rows(tree: ConnectionTree, parent: ParentNode): Promise<string[]> {
  return (await tree.level(parent)).rows.map(rowText);
}

async function directory(tree: ConnectionTree, name: string): Promise<ParentNode> {
  const row = (await tree.level(root)).rows.find(node => node.name === name);
  assert.ok(row?.kind === 'prefix');
  return row;
}

describe('ConnectionTree', () => {
  it('lists again when it is refreshed while it lists', async () => {
    const reader = new MemoryReader(['k1']);
    const tree = treeOver(reader);
    reader.beforeCall = () => {
      reader.beforeCall = undefined;
      // The answer under way is of the state before.
      queueMicrotask(() => {
        reader.put(['k2']);
        tree.invalidate(root);
      });
    };
    assert.deepEqual(await rows(tree, root), ['k1', 'k2']);
  });

  it('keeps the levels used last, and lists the others again', async () => {
    const reader = new MemoryReader(['a/1', 'a/2', 'b/1', 'b/2', 'c/1', 'c/2']);
    // Room for the first level's three rows and one, and for two levels of two rows and one.
    const tree = treeOver(reader, 10);
    const a = await directory(tree, 'a');
    const b = await directory(tree, 'b');
    const c = await directory(tree, 'c');
    await tree.level(a);
    await tree.level(b);
    await tree.level(a);
    await tree.level(c);
    assert.deepEqual(
      [root, a, b, c].map(parent => tree.loadedLevel(parent) !== undefined),
      [true, true, false, true],
    );
    assert.deepEqual(await rows(tree, b), ['1', '2']);
  });

  it('has a row until its level, or one above, is listed without it', async () => {
    const reader = new MemoryReader(['a/1', 'a/2', 'b/1']);
    const tree = treeOver(reader);
    const a = await directory(tree, 'a');
    const [one, two] = (await tree.level(a)).rows;
    assert.ok(one && two);
    reader.delete('a/1');
    tree.invalidate(root);
    assert.equal(tree.hasRow(one), true);
    await tree.level(a);
    assert.deepEqual([tree.hasRow(one), tree.hasRow(two)], [false, true]);
    reader.delete('a/2');
    tree.invalidate(root);
    await tree.level(root);
    assert.equal(tree.hasRow(two), false);
  });

  it('ends what is under way when it is disposed', async () => {
    const reader = new MemoryReader(['k1']);
    const tree = treeOver(reader);
    reader.beforeCall = () => tree.dispose();
    await assert.rejects(tree.level(root), { code: 'cancelled' });
    await assert.rejects(tree.level(root), { code: 'cancelled' });
  });

  it('gives all who wait the same failure, and tries again for the next one', async () => {
    const reader = new MemoryReader(['k1']);
    const tree = treeOver(reader);
    reader.beforeCall = () => {
      throw new EtcdscopeError('connection.lost');
    };
    const results = await Promise.allSettled([tree.level(root), tree.level(root)]);
    assert.deepEqual(
      results.map(({ status }) => status),
      ['rejected', 'rejected'],
    );
    assert.equal(reader.work.calls, 1);
    reader.beforeCall = undefined;
    assert.deepEqual(await rows(tree, root), ['k1']);
  });
});

describe('a level with more rows than are shown at once', () => {
  const pageSize = 1000;
  const names = Array.from({ length: 10_000 }, (_, index) => `k${String(index).padStart(5, '0')}`);
  const shown = ({ rows }: LoadedLevel) => [rows.length, ...[rows[0], rows.at(-1)].map(row => row && rowText(row))];

  it('lets go of rows at one end while it loads at the other', async () => {
    const tree = new ConnectionTree(root, new MemoryReader(names), { delimiter: '/', pageSize: () => pageSize });
    const level = await tree.level(root);
    for (let pages = 1; pages < 5; pages++) {
      await tree.loadMore(level, 'next');
    }
    assert.deepEqual(shown(level), [maxRowsOfLevel, 'k02000', 'k04999']);
    const beside = await tree.loadMore(level, 'previous');
    assert.equal(beside && rowText(beside), 'k01999');
    assert.deepEqual(shown(level), [maxRowsOfLevel, 'k01000', 'k03999']);
    await tree.loadMore(level, 'next');
    assert.deepEqual(shown(level), [maxRowsOfLevel, 'k02000', 'k04999']);
    assert.deepEqual(shown(await tree.levelAround(root, Buffer.from('k09999'))), [500, 'k09500', 'k09999']);
    assert.equal(level.next, undefined);
  });

  it('stays where it is when it is refreshed', async () => {
    const reader = new MemoryReader(names);
    const tree = new ConnectionTree(root, reader, { delimiter: '/', pageSize: () => pageSize });
    await tree.levelAround(root, Buffer.from('k05000'));
    reader.put(['k05000a']);
    tree.invalidate(root);
    const level = await tree.level(root);
    assert.deepEqual(shown(level), [1000, 'k04500', 'k05498']);
    for (let at = level.start; at; at = level.start) {
      await tree.loadMore(level, 'previous');
    }
    assert.equal(shown(level)[1], 'k00000');
  });
});
