import assert from 'node:assert/strict';
import { mergeChanges } from '../../../../../src/core/kubernetes/diff';
import type { JsonObject, JsonValue } from '../../../../../src/core/kubernetes/json';

const named = (...names: string[]) => names.map(name => ({ name }));
const merged = (before: JsonValue, mine: JsonValue, theirs: JsonValue) => {
  const { object, conflicts } = mergeChanges({ list: before }, { list: mine }, { list: theirs });
  return conflicts.length > 0 ? conflicts : object.list;
};

describe('merging the changes of two clients', () => {
  it('keeps the fields that one of them added, changed or removed', () => {
    const before = { a: 1, b: { c: 1, d: 1 }, e: 1 };
    const { object, conflicts, mine } = mergeChanges(
      before,
      { a: 2, b: { c: 1, d: 1, mine: 1 }, e: 1 },
      { a: 1, b: { c: 3, d: 1, theirs: 1 } },
    );
    assert.deepEqual(object, { a: 2, b: { c: 3, d: 1, theirs: 1, mine: 1 } });
    assert.deepEqual(conflicts, []);
    assert.deepEqual(mine, ['a', 'b.mine']);
  });

  it('keeps a new label if the other side removed the last one', () => {
    assert.deepEqual(merged({ labels: { a: '' } }, {}, { labels: { a: '', b: '' } }), { labels: { b: '' } });
  });

  it('finds a conflict if both changed what identifies an element', () => {
    assert.deepEqual(merged([{ port: 80 }], [{ port: 81 }], [{ port: 82 }]), ['list']);
  });

  it('names the fields that both changed, but not those that they changed alike', () => {
    const merge = (mine: JsonObject, theirs: JsonObject) => mergeChanges({ a: { b: 1 }, c: 1 }, mine, theirs).conflicts;
    assert.deepEqual(merge({ a: { b: 2 }, c: 2 }, { a: { b: 3 }, c: 2 }), ['a.b']);
    assert.deepEqual(merge({ c: 1 }, { a: { b: 3 }, c: 1 }), ['a']);
  });

  it('merges the elements of a list by what identifies them', () => {
    const before = [{ name: 'web', image: 'web:1' }, ...named('log')];
    const mine = [...named('first'), { name: 'web', image: 'web:2' }, ...named('second', 'log')];
    const theirs = [...named('proxy'), { name: 'web', image: 'web:1', tty: true }, ...named('log', 'last')];
    assert.deepEqual(merged(before, mine, theirs), [
      ...named('first', 'proxy'),
      { name: 'web', image: 'web:2', tty: true },
      ...named('second', 'log', 'last'),
    ]);
    assert.deepEqual(merged(named('a', 'b', 'c'), named('a', 'c'), named('b', 'c', 'd')), named('c', 'd'));
  });

  it('does not guess where elements cannot be identified or were moved', () => {
    assert.deepEqual(merged(['a'], ['a', 'b'], ['a', 'c']), ['list']);
    assert.deepEqual(merged(named('a', 'b'), named('b', 'a'), named('a', 'b', 'c')), ['list']);
    assert.deepEqual(merged(named('a', 'a'), named('a'), named('a', 'a', 'b')), ['list']);
  });
});
