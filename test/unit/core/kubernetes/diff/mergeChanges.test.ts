import assert from 'node:assert/strict';
import { fieldAt, type JsonObject, type JsonValue } from '#core/formats/json';
import { mergeChanges } from '#core/kubernetes/mergeChanges';

const named = (...names: string[]) => names.map(name => ({ name }));
/** Merges a field of the spec of a Pod. */
const merged = (before: JsonValue, mine: JsonValue, theirs: JsonValue, field = 'containers') => {
  const pod = (value: JsonValue) => ({ apiVersion: 'v1', kind: 'Pod', spec: { [field]: value } });
  const { object, conflicts } = mergeChanges(pod(before), pod(mine), pod(theirs));
  return conflicts.length > 0 ? conflicts : fieldAt(object, ['spec', field]);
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
    assert.deepEqual(merged(named('a'), named('b'), named('c')), ['spec.containers']);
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

  it('does not fuse the elements of a list that Kubernetes treats as a whole', () => {
    const first = { key: 'zone' };
    const any = { key: 'gpu', operator: 'Exists' };
    assert.deepEqual(merged([first], [first, { ...any, effect: 'NoSchedule' }], [first, any], 'tolerations'), [
      'spec.tolerations',
    ]);
    const autoscaler = (name: string, averageUtilization: number) => ({
      apiVersion: 'autoscaling/v2',
      kind: 'HorizontalPodAutoscaler',
      spec: { metrics: [{ type: 'Resource', resource: { name, target: { averageUtilization } } }] },
    });
    assert.deepEqual(mergeChanges(autoscaler('cpu', 80), autoscaler('cpu', 20), autoscaler('memory', 80)).conflicts, [
      'spec.metrics',
    ]);
  });

  it('uses all keys of a list, also in an inline message, and those of a definition', () => {
    const withPorts = (...protocols: string[]) => [
      { name: 'dns', ports: [{ containerPort: 80 }, ...protocols.map(protocol => ({ containerPort: 53, protocol }))] },
    ];
    assert.deepEqual(
      merged(withPorts(), withPorts('UDP'), withPorts('TCP'), 'ephemeralContainers'),
      withPorts('UDP', 'TCP'),
    );
    const widget = (...ids: number[]) => ({
      apiVersion: 'example.com/v1',
      kind: 'Widget',
      parts: ids.map(id => ({ id })),
    });
    const parts = { type: 'array', 'x-kubernetes-list-type': 'map', 'x-kubernetes-list-map-keys': ['id'] };
    const definition = { spec: { versions: [{ name: 'v1', schema: { openAPIV3Schema: { properties: { parts } } } }] } };
    assert.deepEqual(mergeChanges(widget(1), widget(1, 2), widget(1, 3), definition).object, widget(1, 2, 3));
    assert.deepEqual(mergeChanges(widget(1), widget(1, 2), widget(1, 3)).conflicts, ['parts']);
  });

  it('does not guess where elements cannot be identified or were moved', () => {
    assert.deepEqual(merged(['a'], ['a', 'b'], ['a', 'c']), ['spec.containers']);
    assert.deepEqual(merged(named('a', 'b'), named('b', 'a'), named('a', 'b', 'c')), ['spec.containers']);
    assert.deepEqual(merged(named('a', 'a'), named('a'), named('a', 'a', 'b')), ['spec.containers']);
  });
});
