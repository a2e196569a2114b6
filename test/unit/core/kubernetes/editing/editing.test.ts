import assert from 'node:assert/strict';
import { reviewWrites } from '#capabilities/values/shared/reviewWrites';
import { bytesFromText } from '#core/base/bytes';
import { isEditError } from '#core/formats/editError';
import type { JsonObject } from '#core/formats/json';
import { ObjectText } from '#core/formats/objectText';
import { encodeNew } from '#core/kubernetes/encodeEdit';
import { shapeOfKind } from '#core/kubernetes/fieldShapes';
import { findReferences, locateFields } from '#core/kubernetes/findReferences';
import { cursorAt, namedObjectsAt, proposalsAt, shapeAtCursor } from '#core/kubernetes/proposals';
import { quickFixesAt } from '#core/kubernetes/quickFixes';
import { registryPrefixes } from '#core/kubernetes/registryPath';
import { renderJson, renderYaml } from '#core/kubernetes/renderValue';
import { findUnallocatedFields } from '#core/kubernetes/unallocatedFields';
import { decodeValue } from '#core/values/decodeValue';
import { storedKeys } from '#test/support/kubernetesA';

const key = bytesFromText('/registry/pods/shop/a');
const pod = (spec: string) => `apiVersion: v1\nkind: Pod\nmetadata:\n  name: a\n  namespace: shop\nspec:\n${spec}\n`;
const podShape = shapeOfKind('v1', 'Pod');

/** Returns the cursor at the character `‸`. */
function cursorIn(marked: string) {
  const lines = marked.slice(0, marked.indexOf('‸')).split('\n');
  const column = lines.at(-1)?.length ?? 0;
  return { cursor: cursorAt(marked.replace('‸', ''), lines.length - 1, column), column };
}

function insertions(marked: string, root = podShape): Readonly<Record<string, string>> {
  const { cursor } = cursorIn(marked);
  return Object.fromEntries((cursor ? proposalsAt(root, cursor) : []).map(each => [each.label, each.insertion]));
}

describe('the text of an object', () => {
  it('has each field of a real cluster where a YAML parser finds it, also as JSON', function () {
    this.timeout(60_000);
    const objects = storedKeys().map(each => decodeValue(each.key, each.value));
    const ofKinds = new Map(objects.filter(({ kind }) => kind).map(each => [each.kind, each]));
    assert.ok(ofKinds.size > 30);
    for (const [kind, decoded] of ofKinds) {
      for (const text of [renderYaml, renderJson].map(render => render(decoded, { hideManagedFields: true }))) {
        const fields = new ObjectText(text);
        for (const { path, start, end } of locateFields(text)?.places.filter(each => each.isFieldName) ?? []) {
          const place = fields.placeOf(path, { prefersName: true });
          assert.equal(fields.textOf(place), text.slice(start, end), `${kind} ${path}`);
          assert.deepEqual(fields.fieldAt(place.line).path, path);
        }
      }
    }
  });

  it('marks a value, or the nearest field above one that is missing', () => {
    const text = new ObjectText(pod('  containers:\n  - name: "a #b" # c\n    image: d # e'));
    const marked = (...path: readonly (string | number)[]) => text.textOf(text.placeOf(path));
    assert.equal(marked('spec', 'containers', 0, 'name'), '"a #b"');
    assert.equal(marked('spec', 'containers', 0, 'image'), 'd');
    assert.equal(marked('spec', 'containers', 0, 'ports', 0), '-');
    assert.equal(marked('spec', 'volumes'), 'spec');
  });
});

describe('proposals', () => {
  it('are the fields that the object at the cursor lacks', () => {
    const found = insertions(pod('  containers:\n  - name: a\n    im‸\n  - image: b'));
    assert.deepEqual(
      [found.image, found.ports, found.resources, found.name, found.nodeName],
      ['image: ', 'ports:\n- ', 'resources:\n  ', undefined, undefined],
    );
    assert.equal(insertions(pod('  containers:\n  - name: a\n  ‸')).nodeName, 'nodeName: ');
    assert.equal(insertions(pod('  node‸X: a')).nodeName, 'nodeName');
    assert.deepEqual(Object.keys(insertions(`${pod('  nodeName: a')}‸`)), ['status']);
  });

  it('begin an item with its dash, and indent below it', () => {
    assert.equal(insertions(pod('  containers:\n    ‸')).ports, '- ports:\n  - ');
    assert.equal(insertions(pod('  containers:\n  - ‸')).resources, 'resources:\n    ');
  });

  it('are in quotes in JSON', () => {
    const text =
      '{\n  "spec": {\n    "containers": [\n      {\n        "image": "a"\n      },\n      {\n        "i‸"\n';
    assert.equal(insertions(text).image, '"image": ');
  });

  it('are none in comments and in strings of several lines', () => {
    for (const spec of ['  # ‸', '  nodeName: |\n    ‸', '  hostPID: true # ‸']) {
      assert.deepEqual(insertions(pod(spec)), {}, spec);
    }
    assert.deepEqual(insertions(pod('  hostPID: ‸')), { true: 'true', false: 'false' });
  });

  it('know what the API server requires and accepts', () => {
    assert.deepEqual(Object.keys(insertions(pod('  restartPolicy: ‸'))).sort(), ['Always', 'Never', 'OnFailure']);
    const container = podShape.child?.('spec')?.child?.('containers')?.child?.(0);
    assert.deepEqual(
      ['name', 'args'].map(name => container?.child?.(name)?.isRequired),
      [true, false],
    );
  });

  it('know the default, also one that depends on a different field', () => {
    const defaultOf = (spec: string) => {
      const { cursor } = cursorIn(pod(spec));
      return cursor && shapeAtCursor(podShape, cursor)?.default;
    };
    assert.equal(defaultOf('  ‸dnsPolicy: None'), 'ClusterFirst');
    assert.equal(defaultOf('  containers:\n  - image: a:1\n    ‸imagePullPolicy: Never'), 'IfNotPresent');
    assert.equal(defaultOf('  containers:\n  - image: a\n    ‸imagePullPolicy: Never'), 'Always');
  });

  it('come from the definition of a custom resource, as etcd has it', () => {
    const mode = { type: 'string', enum: ['on', 'auto'], description: 'How it runs.' };
    const spec = { required: ['mode'], properties: { mode, modes: { type: 'array', items: mode } } };
    const definition = {
      apiVersion: 'apiextensions.k8s.io/v1beta1',
      spec: { version: 'v1', validation: { openAPIV3Schema: { properties: { spec } } } },
    };
    const root = shapeOfKind('a.b/v1', 'Widget', definition);
    assert.deepEqual(insertions('spec:\n  mode: ‸', root), { on: '"on"', auto: 'auto' });
    assert.deepEqual(insertions('spec:\n  modes:\n  - a‸', root), { on: '"on"', auto: 'auto' });
    const { isRequired, description } = root.child?.('spec')?.child?.('mode') ?? {};
    assert.deepEqual([isRequired, description], [true, 'How it runs.']);
    assert.ok(insertions('metadata:\n  ‸', root).labels);
    assert.deepEqual(insertions('spec:\n  ‸', shapeOfKind('a.b/v2', 'Widget', definition)), {});
  });

  it('know where the objects are that a field can name', () => {
    const named = (text: string) => {
      const { cursor, column } = cursorIn(text);
      const found = cursor && namedObjectsAt(cursor, key, column, registryPrefixes);
      return found && `${found.prefixes}${found.typed}`;
    };
    assert.equal(named(pod('  nodeName: wo‸rker')), '/registry/minions/wo');
    assert.equal(named(pod('  volumes:\n  - name: a\n  - configMap:\n      name: ‸')), '/registry/configmaps/shop/');
    assert.equal(named(pod('  imagePullSecrets:\n  - name: "a‸"')), '/registry/secrets/shop/a');
    assert.equal(named(pod('  volumes:\n  - name: ‸')), undefined);
    assert.equal(named(pod('').replace('shop', '‸')), undefined);
  });
});

describe('quick fixes', () => {
  function problemsOf(text: string) {
    try {
      encodeNew(key, text, 'yaml', registryPrefixes);
      return [];
    } catch (error) {
      assert.ok(isEditError(error));
      return error.problems;
    }
  }

  it('offer the value that was meant', () => {
    const fixes = quickFixesAt(new ObjectText(pod('  restartPolicy: never')), podShape, 6, 'notSupported');
    assert.deepEqual(fixes, [{ kind: 'replace', place: { line: 6, start: 17, end: 22 }, text: 'Never' }]);
  });

  for (const [wrong, right] of [
    ['  nodename: a', '  nodeName: a'],
    ['  nodeName: 1.10 # a', '  nodeName: "1.10" # a'],
    ['  hostPID: "true"', '  hostPID: true'],
    ['  containers:\n  - args:\n    - 80', '  containers:\n  - args:\n    - "80"'],
    ['  containers:\n  - command: sh', '  containers:\n  - command: [sh]'],
    ['  containers:\n    name: a\n    image: b', '  containers:\n  - name: a\n    image: b'],
    ['  containers:\n    name: a\n  - name: b', '  containers:\n  - name: a\n  - name: b'],
    ['  containers:\n  - name: a\n    name: b', '  containers:\n  - name: a\n  - name: b'],
  ] as const) {
    it(`correct ${JSON.stringify(wrong)}`, () => {
      const [problem] = problemsOf(pod(wrong));
      assert.ok(problem);
      const text = new ObjectText(pod(wrong));
      const fixed = quickFixesAt(text, podShape, problem.line - 1, problem.code).map(({ place, text: inserted }) =>
        text.lines
          .map((line, at) => (at === place.line ? line.slice(0, place.start) + inserted + line.slice(place.end) : line))
          .join('\n'),
      );
      assert.deepEqual(fixed, [pod(right)]);
      assert.deepEqual(problemsOf(pod(right)), []);
    });
  }
});

describe('what only an API server does', () => {
  const codes = (object: JsonObject, stored?: JsonObject) =>
    findUnallocatedFields(object, stored).map(path => `unallocated ${path.at(-1)}`);

  it('is to refuse a removed version, which only a new object can still change', async () => {
    const target = { connectionId: 'a', key: bytesFromText('/registry/cronjobs/shop/a') };
    const edited = encodeNew(
      target.key,
      pod('').replace('v1', 'batch/v1beta1').replace('Pod', 'CronJob'),
      'yaml',
      registryPrefixes,
    );
    const source = {
      ...target,
      reader: undefined,
      atRest: { open: async () => assert.fail() },
      etcdPrefixes: registryPrefixes,
    };
    const sentences = async (stored?: Uint8Array) =>
      (
        await reviewWrites(source, [{ key: target.key, value: edited, before: stored && { value: stored } }], {
          origin: 'draft',
        })
      ).remarks.flatMap(each => (each.code === 'removedVersion' ? each.sentence : []));
    assert.deepEqual(await sentences(), ['Kubernetes 1.25 removed this version. Its successor is batch/v1.']);
    assert.deepEqual(await sentences(edited), []);
  });

  it('is to allocate addresses and ports', () => {
    const service = (spec: JsonObject) => ({ apiVersion: 'v1', kind: 'Service', spec });
    const spec = { clusterIP: '10.0.0.1', ports: [{ port: 80 }] };
    const lacking = service({ ...spec, type: 'NodePort' });
    assert.deepEqual(codes(lacking, service(spec)), ['unallocated nodePort']);
    assert.deepEqual(codes(lacking, lacking), []);
    assert.deepEqual(codes(service({ ...spec, ports: [{ nodePort: 30080 }] }), lacking), []);
    assert.deepEqual(codes(service({}), service({ type: 'ExternalName' })), ['unallocated clusterIP']);
    assert.deepEqual(codes(service({ clusterIP: 'None' })), []);
  });
});

describe('objects that are expected to exist', () => {
  it('are not the optional ones, nor those that a status or a custom resource names', () => {
    const names = (text: string) =>
      findReferences(text, key, registryPrefixes)?.expected.map(({ start, end }) => text.slice(start, end));
    const text = pod(
      '  volumes:\n  - secret: {secretName: needed}\n  - secret: {secretName: b, optional: true}\nstatus:\n  nominatedNodeName: c',
    );
    assert.deepEqual(names(text), ['shop', 'needed']);
    assert.deepEqual(names(text.replace('Pod', 'Widget')), ['shop']);
  });
});
