import assert from 'node:assert/strict';
import { bytesFromText } from '#core/base/bytes';
import { MemoryReader } from '#test/support/memoryReader';
import { ConnectionTree } from '#vscode/browse/connectionTree';
import { locateRow } from '#vscode/browse/locateRow';
import type { ConnectionNode, ParentNode } from '#vscode/browse/treeNode';
import { rowText } from './treeText';

function treeOf(keys: readonly string[], pageSize = 100): ConnectionTree {
  const root: ConnectionNode = { kind: 'connection', connectionId: 'a', disconnects: 0 };
  return new ConnectionTree(root, new MemoryReader(keys), { delimiter: '/', pageSize: () => pageSize });
}

async function located(tree: ConnectionTree, kind: 'key' | 'prefix', text: string): Promise<string> {
  const { node, outcome } = await locateRow(tree, { kind, bytes: bytesFromText(text) });
  return `${outcome}: ${rowText(node)}`;
}

describe('locateRow', () => {
  const keys = ['/registry/pods', '/registry/pods/', '/registry/pods/a', '/registry/pods/b/c', 'x'];

  it('finds keys and directories, and tells those of one name apart', async () => {
    const tree = treeOf(keys);
    assert.equal(await located(tree, 'key', '/registry/pods/b/c'), 'found: c');
    assert.equal(await located(tree, 'key', '/registry/pods'), 'found: pods');
    assert.equal(await located(tree, 'prefix', '/registry/pods/'), 'found: pods ▸ 3');
    assert.equal(await located(tree, 'key', '/registry/pods/'), 'found: pods/');
    assert.equal(await located(tree, 'key', 'x'), 'found: x');
  });

  it('gives a parent to every row on the way', async () => {
    const tree = treeOf(keys);
    const { node } = await locateRow(tree, { kind: 'key', bytes: bytesFromText('/registry/pods/b/c') });
    assert.ok(node.kind === 'key');
    const parent = tree.parentOf(node);
    assert.ok(parent?.kind === 'prefix');
    assert.deepEqual(tree.pathTo(parent).map(rowText), ['/registry ▸ 4', 'pods ▸ 3', 'b ▸ 1']);
  });

  it('says what is missing, with the nearest row', async () => {
    const tree = treeOf(keys);
    assert.equal(await located(tree, 'key', '/registry/pods/zzz'), 'missing: pods ▸ 3');
    assert.equal(await located(tree, 'key', 'nothing'), 'missing: a');
    assert.equal(await located(tree, 'prefix', '/registry/po'), 'missing: pods ▸ 3');
    assert.equal(await located(tree, 'prefix', '/'), 'missing: /registry ▸ 4');
  });

  const many = Array.from({ length: 500 }, (_, index) => `d/${String(index).padStart(4, '0')}`);
  const texts = async (tree: ConnectionTree, node: ParentNode) => (await tree.level(node)).rows.map(rowText);

  it('adds the next page to the rows if the row is there', async () => {
    const tree = treeOf(many, 10);
    const { node, outcome, changed } = await locateRow(tree, { kind: 'key', bytes: bytesFromText('d/0015') });
    assert.equal(`${outcome} ${rowText(node)}`, 'found 0015');
    assert.deepEqual(changed.map(rowText), ['d ▸ 500']);
    assert.equal((await texts(tree, changed[0] as ParentNode)).length, 20);
  });

  it('shows the page around a row that is further away, in both directions', async () => {
    const tree = treeOf(many, 10);
    const names = (from: number, count: number) => many.slice(from, from + count).map(key => key.slice(2));
    const { node, changed } = await locateRow(tree, { kind: 'key', bytes: bytesFromText('d/0300') });
    const directory = changed[0] as ParentNode;
    assert.equal(rowText(node), '0300');
    assert.deepEqual(await texts(tree, directory), names(295, 10));
    assert.equal(await located(tree, 'key', 'd/0499'), 'found: 0499');
    assert.deepEqual(await texts(tree, directory), names(494, 6));
    assert.equal(await located(tree, 'key', 'd/0003'), 'found: 0003');
    assert.deepEqual(await texts(tree, directory), names(0, 10));
  });

  it('says what is missing among the rows that were not loaded', async () => {
    assert.equal(await located(treeOf(many, 10), 'key', 'd/0005x'), 'missing: d ▸ 500');
    assert.equal(await located(treeOf(many, 10), 'key', 'd/0305x'), 'missing: d ▸ 500');
    assert.equal(await located(treeOf(many, 10), 'key', 'd/9'), 'missing: d ▸ 500');
  });
});
