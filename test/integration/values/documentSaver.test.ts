import assert from 'node:assert/strict';
import type { ObjectForm } from '#capabilities/values/shared/documentFormat';
import { bytesFromText, concatBytes } from '#core/base/bytes';
import { EtcdscopeError, hasCode } from '#core/base/errors';
import type { KeyValue } from '#core/base/keyValue';
import type { EtcdStore } from '#core/etcd/etcdStore';
import { openEtcd } from '#core/etcd/openEtcd';
import { isEditError } from '#core/formats/editError';
import type { JsonObject } from '#core/formats/json';
import { type JsonValue, listAt, objectAt } from '#core/formats/json';
import { encodeEdit, encodeNew } from '#core/kubernetes/encodeEdit';
import { registryPrefixes } from '#core/kubernetes/registryPath';
import { renderYaml } from '#core/kubernetes/renderValue';
import { decodeValue } from '#core/values/decodeValue';
import { type RunningEtcd, startEtcd } from '#test/support/etcd/index';
import { eventually } from '#test/support/eventually';
import { storedKeys } from '#test/support/kubernetesA';
import { readField, updateField } from '#test/support/production/workload';
import type { KeyTarget } from '#vscode/shared/targets/keyTarget';
import { DocumentStates } from '#vscode/values/documentStates';
import { digestOfContent, digestOfText, stateOf } from '#vscode/values/saving/baseRevision';
import { DocumentSaver } from '#vscode/values/saving/documentSaver';
import type { SaveConflict, SaveRequest } from '#vscode/values/saving/saveRequest';

const bytes = bytesFromText;
const key = bytes('/document');
const uri = 'etcd://test/document';

describe('saving a document', function () {
  this.timeout(60_000);
  let etcd: RunningEtcd;
  let store: EtcdStore;
  let bases: DocumentStates;
  /** What was stored, by revision. */
  let values: Map<bigint, KeyValue>;
  let conflicts: SaveConflict[];
  let answer: (conflict: SaveConflict) => boolean | Promise<boolean>;
  let confirm: (target: KeyTarget) => void | Promise<void>;
  let confirmBroken: (error: EtcdscopeError) => void;

  before(async () => {
    etcd = await startEtcd();
    store = await openEtcd({ endpoints: etcd.endpoints });
  });
  after(async () => {
    store?.close();
    await etcd?.stop();
  });
  beforeEach(async () => {
    await store.deletePrefix(bytes(''));
    bases = new DocumentStates();
    values = new Map();
    conflicts = [];
    answer = () => assert.fail('nothing was to be asked');
    confirm = () => undefined;
    confirmBroken = error => {
      throw error;
    };
  });

  const save = (content: string | Uint8Array, request: Partial<SaveRequest> = {}, from: EtcdStore = store) => {
    const saver = new DocumentSaver({
      presumeForm: async () => ({}),
      askToReplace: async conflict => {
        conflicts.push(conflict);
        return answer(conflict);
      },
      confirmBrokenText: async (_, error) => confirmBroken(error),
      // Nothing here is encrypted: see savingEncrypted.test.ts.
      atRest: { open: async (_, value) => ({ plaintext: value }), seal: async (_, value) => ({ value }) },
      chooseEncryption: () => assert.fail('nothing was to be asked'),
      confirmWrite: async ({ target }) => confirm(target),
    });
    const whole: SaveRequest = {
      target: { connectionId: 'test', key },
      content: typeof content === 'string' ? bytes(content) : content,
      origin: bases.takeOrigin(uri),
      mayCreate: true,
      mayReplace: true,
      ...request,
    };
    return saver.save(whole, from, from);
  };
  /** A document that was loaded with this text at this revision. */
  const loaded = (revision: bigint, text: string) =>
    bases.wasSaved(uri, { ...stateAt(revision), size: text.length, digest: digestOfText(text) });
  const stateAt = (revision: bigint) => ({ ...stateOf(values.get(revision), undefined), revision });
  const put = async (name: Uint8Array, value: Uint8Array) => {
    const { revision } = await store.put(name, value);
    values.set(revision, { key: name, value, modRevision: revision, createRevision: 0n, version: 0n, lease: 0n });
    return revision;
  };
  const stored = (text: string | Uint8Array) => put(key, typeof text === 'string' ? bytes(text) : text);
  const value = async () => {
    const found = await store.get(key);
    return found && Buffer.from(found.value).toString();
  };
  const isConflict = (expected: bigint | undefined, actual: bigint) => (error: unknown) =>
    hasCode(error, 'key.conflict') && error.facts.expected === expected && error.facts.actual === actual;
  const isInvalid = (facts: Record<string, unknown>) => (error: unknown) => {
    assert.ok(hasCode(error, 'edit.invalid'), String(error));
    assert.deepEqual({ ...error.facts }, { connectionId: 'test', key: '/document', ...facts });
    return true;
  };

  it('writes on the revision that was loaded', async () => {
    loaded(await stored('before'), 'before');
    const result = await save('after');
    assert.equal(result.kind, 'written');
    const found = await store.get(key);
    assert.deepEqual(result.kind === 'written' && result.keyValue, found);
  });

  it('writes nothing where the value is the same, also over a newer revision', async () => {
    loaded(await stored('before'), 'before');
    const revision = await stored('after');
    const result = await save('after');
    assert.deepEqual([result.kind, (await store.get(key))?.modRevision], ['same', revision]);
  });

  it('writes nothing where the user changed nothing and somebody else did', async () => {
    loaded(await stored('before\r\n'), 'before\n');
    await stored('theirs');
    assert.deepEqual(await save('before\n'), { kind: 'outdated' });
    assert.equal(await value(), 'theirs');
  });

  it('asks if the user typed the text that was loaded, and somebody else wrote', async () => {
    loaded(await stored('before'), 'before');
    await stored('theirs');
    answer = () => true;
    const result = await save('before', { origin: { ...bases.takeOrigin(uri), isEdited: true } });
    assert.deepEqual([result.kind, conflicts.length, await value()], ['written', 1, 'before']);
  });

  it('asks before it replaces what somebody else wrote, and leaves it when told so', async () => {
    const base = await stored('before');
    loaded(base, 'before');
    const theirs = await stored('theirs');
    await store.put(bytes('/other'), bytes(''));
    answer = () => false;
    await assert.rejects(save('after'), isConflict(base, theirs));
    assert.equal(await value(), 'theirs');
    const [conflict] = conflicts;
    assert.deepEqual([conflict?.expectedRevision, conflict?.current?.modRevision], [base, theirs]);
    assert.ok(conflict && conflict.readAt > theirs, 'can be read again at the revision of the store');
  });

  it('asks where the revision is the same and the value is not, as after a restore from a backup', async () => {
    const revision = await stored('theirs');
    values.set(revision, { ...(await store.get(key)), value: bytes('before') } as KeyValue);
    loaded(revision, 'before');
    answer = () => false;
    await assert.rejects(
      save('after'),
      error => hasCode(error, 'key.conflict') && error.facts.reason === 'clusterReplaced',
    );
    assert.equal(await value(), 'theirs');
    assert.equal(conflicts[0]?.isClusterReplaced, true);
  });

  it('asks where the text was loaded from the cluster before it was replaced, even if nothing else tells', async () => {
    loaded(await stored('before'), 'before');
    answer = () => true;
    assert.equal((await save('after', { generation: 1 })).kind, 'written');
    assert.equal(conflicts[0]?.isClusterReplaced, true);
  });

  it('does not overwrite a value that was written while the user was asked', async () => {
    loaded(await stored('before'), 'before');
    await stored('theirs');
    answer = async () => {
      await stored('theirs again');
      return conflicts.length === 1;
    };
    await assert.rejects(save('after'), error => hasCode(error, 'key.conflict'));
    assert.deepEqual([conflicts.length, await value()], [2, 'theirs again']);
  });

  it('overwrites a value that keeps changing after a second question, which says so', async () => {
    loaded(await stored('before'), 'before');
    await stored('theirs');
    answer = () => stored(`theirs ${conflicts.length}`).then(() => true);
    const result = await save('after');
    assert.deepEqual([conflicts.map(({ isRepeated }) => isRepeated), await value()], [[false, true], 'after']);
    assert.deepEqual(result.kind === 'written' && result.before?.value, bytes('theirs 2'));
  });

  it('asks again about a key that was created again while the user was asked', async () => {
    loaded(await stored('before'), 'before');
    await stored('theirs');
    answer = async () => {
      await store.delete(key);
      await stored('new');
      return conflicts.length === 1;
    };
    await assert.rejects(save('after'));
    assert.deepEqual([conflicts.length, await value()], [2, 'new']);
  });

  it('gives up on a key that changes during every attempt', async () => {
    loaded(await stored('before'), 'before');
    answer = () => true;
    confirm = async () => void (await stored('theirs'));
    await assert.rejects(save('after'), error => hasCode(error, 'key.conflict') && error.facts.reason === 'busy');
    assert.equal(await value(), 'theirs');
  });

  it('asks where it is not known what the text began from, and claims no conflict', async () => {
    await stored('somebody');
    answer = () => false;
    await assert.rejects(save('after'), error => hasCode(error, 'cancelled'));
    assert.equal(await value(), 'somebody');
  });

  it('asks before it creates a deleted key again', async () => {
    loaded(await stored('before'), 'before');
    await store.delete(key);
    answer = () => false;
    await assert.rejects(save('after'), error => hasCode(error, 'key.conflict') && error.facts.actual === 0n);
    assert.equal(await value(), undefined);
    assert.equal(conflicts[0]?.current, undefined);
    answer = () => true;
    assert.equal((await save('after')).kind, 'written');
    assert.equal(await value(), 'after');
  });

  it('creates a new key, even with an empty value, only where none is', async () => {
    loaded(0n, '');
    assert.equal((await save('')).kind, 'written');
    assert.equal(await value(), '');
    loaded(0n, '');
    answer = () => false;
    await assert.rejects(save('mine'), error => hasCode(error, 'key.conflict') && error.facts.expected === 0n);
  });

  it('does as a file system is told', async () => {
    const direct = { origin: undefined };
    await assert.rejects(save('a', { ...direct, mayCreate: false }), error => hasCode(error, 'key.notFound'));
    await save('a', direct);
    await assert.rejects(save('b', { ...direct, mayReplace: false }), error => hasCode(error, 'key.conflict'));
    await save('c', direct);
    assert.equal(await value(), 'c');
  });

  it('keeps line endings and byte order marks of what nobody touched', async () => {
    loaded(await stored('\ufeffa\r\nb\nc\r'), 'irrelevant');
    await save('\ufeffa\nB\nc\n');
    assert.equal(await value(), '\ufeffa\r\nB\nc\r');
  });

  it('refuses JSON that no longer is, with the place', async () => {
    loaded(await stored('{"a": 1}'), '{"a": 1}');
    for (const [text, place] of [
      ['{\n  "ä": 1,\n  "b" 2\n}', { line: 3, column: 7 }],
      ['{"a": 1', { line: 1, column: 8 }],
      ['plain text', { line: 1, column: 1 }],
      ['', { line: 1, column: 1 }],
    ] as const) {
      await assert.rejects(save(text), isInvalid({ reason: 'badJson', ...place }));
    }
    assert.equal(await value(), '{"a": 1}');
    await save('[]');
    assert.equal(await value(), '[]');
  });

  it('refuses a configuration file that no longer is one, unless the user insists', async () => {
    const yaml = 'outputs:\n  - console\nlevel: info\n';
    loaded(await stored(yaml), yaml);
    const broken = `${yaml}broken: [1, 2\n`;
    await assert.rejects(save(broken), isInvalid({ reason: 'brokenText', language: 'yaml', line: 5, column: 1 }));
    await assert.rejects(
      save(`${yaml}outputs: []\n`),
      isInvalid({ reason: 'brokenText', language: 'yaml', line: 4, column: 1 }),
    );
    assert.equal(await value(), yaml);
    confirmBroken = () => undefined;
    await save(broken);
    assert.equal(await value(), broken);
  });

  it('refuses what is no text, before it asks anything', async () => {
    loaded(await stored('before'), 'before');
    await stored('theirs');
    for (const content of [Uint8Array.of(0xff), bytes('a\u0000b')]) {
      await assert.rejects(save(content), isInvalid({ reason: 'notText' }));
    }
  });

  it('refuses to replace what it cannot edit', async () => {
    for (const current of [
      Uint8Array.of(0xff),
      bytes('k8s:enc:aescbc:v1:a:x'),
      Uint8Array.of(0xd9, 0xd9, 0xf7, 0xa0),
    ]) {
      loaded(await stored(current), 'rendered');
      await assert.rejects(save('after'), isInvalid({ reason: 'notEditable' }));
      assert.deepEqual((await store.get(key))?.value, current);
    }
  });

  it('is refused by a store that is read-only', async () => {
    loaded(await stored('before'), 'before');
    const readOnly = await openEtcd({ endpoints: etcd.endpoints, readOnly: true });
    try {
      await assert.rejects(save('after', {}, readOnly), error => hasCode(error, 'store.readOnly'));
    } finally {
      readOnly.close();
    }
  });

  describe('an object of Kubernetes', () => {
    const deployment = '/registry/deployments/shop/web';
    const widget = '/registry/lab.example.com/widgets/shop/first';
    const hidden: ObjectForm = { language: 'yaml', hideManagedFields: true };

    const storedValue = (name: string) => {
      const found = storedKeys().find(entry => Buffer.from(entry.key).toString() === name);
      assert.ok(found, name);
      return found.value;
    };
    const targetOf = (name: string) => ({ connectionId: 'test', key: bytes(name) });
    const objectOf = async (name: string) => {
      const found = await store.get(bytes(name));
      assert.ok(found);
      return decodeValue(found.key, found.value).object as JsonObject;
    };
    const metadataOf = async (name: string) => (await objectOf(name)).metadata as JsonObject;
    /** Stores a value and loads its document; gives the document's text. */
    const open = async (name: string, of: Uint8Array = storedValue(name), form: ObjectForm = hidden) => {
      const revision = await put(bytes(name), of);
      const text = renderYaml(decodeValue(bytes(name), of), form);
      const facts = { format: 'kubernetes-protobuf', isEditable: true, form, size: of.length } as const;
      bases.wasSaved(uri, {
        ...stateAt(revision),
        size: text.length,
        digest: digestOfContent(bytes(text)),
        facts,
        value: of,
      });
      return text;
    };
    const saveObject = (name: string, text: string, request: Partial<SaveRequest> = {}) =>
      save(text, { target: targetOf(name), ...request });

    /**
     * Returns an object with the managedFields of a saved one, in which only `spec.replicas` must belong to etcdscope.
     */
    const withEntriesOf = (saved: JsonObject, object: JsonObject): JsonObject => {
      const managedFields = listAt(saved, 'metadata', 'managedFields');
      const { manager, fieldsV1 } = objectAt(managedFields.at(-1));
      assert.deepEqual([manager, fieldsV1], ['etcdscope', { 'f:spec': { 'f:replicas': {} } }]);
      return { ...object, metadata: { ...objectAt(object, 'metadata'), managedFields } };
    };

    it('changes what was edited and nothing else', async () => {
      const text = await open(deployment);
      const before = await objectOf(deployment);
      assert.match(text, /^ {2}replicas: 3$/m);
      assert.equal((await saveObject(deployment, text.replace(/^ {2}replicas: 3$/m, '  replicas: 5'))).kind, 'written');
      const after = await objectOf(deployment);
      assert.deepEqual(after, {
        ...before,
        metadata: { ...objectAt(withEntriesOf(after, before), 'metadata'), generation: 5 },
        spec: { ...(before.spec as JsonObject), replicas: 5 },
      });
    });

    it('records the time of the answer, not that of the question', async () => {
      const text = await open(deployment);
      let answeredAt = 0;
      confirm = async () => {
        answeredAt = (Math.floor(Date.now() / 1000) + 1) * 1000;
        await eventually('the next second', () => Date.now() >= answeredAt);
      };
      await saveObject(deployment, text.replace(/^ {2}replicas: 3$/m, '  replicas: 5'));
      const { time } = objectAt(listAt(await metadataOf(deployment), 'managedFields').at(-1));
      assert.ok(Date.parse(String(time)) >= answeredAt);
    });

    it('writes nothing where the text says the same, however it is written', async () => {
      const text = await open(deployment);
      const value = storedValue(deployment);
      for (const same of [text, `# a remark\n${text}`, text.replaceAll('\n', '\r\n')]) {
        assert.equal((await saveObject(deployment, same)).kind, 'same');
        assert.deepEqual((await store.get(bytes(deployment)))?.value, value);
      }
    });

    it('keeps the JSON of a custom resource', async () => {
      const text = await open(widget);
      const edited = text.replace(/^ {2}size: 14$/m, '  size: 15');
      await saveObject(widget, edited);
      const found = await store.get(bytes(widget));
      assert.match(Buffer.from(found?.value ?? []).toString(), /^\{"apiVersion"/);
      assert.equal(((await objectOf(widget)).spec as JsonObject).size, 15);
    });

    it('removes managedFields only where they were shown', async () => {
      const hiddenText = await open(deployment);
      assert.doesNotMatch(hiddenText, /managedFields/);
      await saveObject(deployment, hiddenText.replace(/replicas: 3$/m, 'replicas: 6'));
      assert.ok((await metadataOf(deployment)).managedFields);
      const shownText = await open(deployment, undefined, { language: 'yaml', hideManagedFields: false });
      await saveObject(deployment, shownText.replace(/^ {2}managedFields:\n(?: {2}- .*\n| {4}.*\n)*/m, ''));
      assert.equal((await metadataOf(deployment)).managedFields, undefined);
    });

    it('applies what the user changed to the newest value, and nothing else', async () => {
      const text = await open(deployment);
      const before = await objectOf(deployment);
      const theirs = decodeValue(bytes(deployment), storedValue(deployment));
      const theirText = renderYaml(theirs).replace(/^ {2}annotations:\n/m, '  annotations:\n    note: theirs\n');
      await store.put(bytes(deployment), withUnknownField(encodeEdit(theirs, theirText, 'yaml')));
      await saveObject(deployment, text.replace(/^ {2}replicas: 3$/m, '  replicas: 4'));
      const after = await objectOf(deployment);
      const metadata = withEntriesOf(after, before).metadata as JsonObject;
      assert.deepEqual(after, {
        ...before,
        metadata: {
          ...metadata,
          generation: 5,
          annotations: { ...(metadata.annotations as JsonObject), note: 'theirs' },
        },
        spec: { ...(before.spec as JsonObject), replicas: 4 },
      });
      const now = await store.get(bytes(deployment));
      assert.equal(decodeValue(bytes(deployment), now?.value ?? new Uint8Array()).unknownFields?.length, 1);
    });

    it('asks about an object that is typed again as it was, and has no changes to apply', async () => {
      const text = await open(deployment);
      const theirs = decodeValue(bytes(deployment), storedValue(deployment));
      const theirText = renderYaml(theirs).replace(/^ {2}replicas: 3$/m, '  replicas: 9');
      await store.put(bytes(deployment), encodeEdit(theirs, theirText, 'yaml'));
      answer = () => true;
      await saveObject(deployment, text, { origin: { ...bases.takeOrigin(uri), isEdited: true } });
      assert.deepEqual([conflicts.length, conflicts[0]?.merged], [1, undefined]);
      assert.equal(((await objectOf(deployment)).spec as JsonObject).replicas, 3);
    });

    it('names the fields that both changed', async () => {
      const text = await open(deployment);
      const theirs = decodeValue(bytes(deployment), storedValue(deployment));
      const theirText = renderYaml(theirs).replace(/^ {2}replicas: 3$/m, '  replicas: 9');
      await store.put(bytes(deployment), encodeEdit(theirs, theirText, 'yaml'));
      answer = () => false;
      await assert.rejects(saveObject(deployment, text.replace(/^ {2}replicas: 3$/m, '  replicas: 4')));
      const merged = conflicts[0]?.merged;
      assert.deepEqual(merged?.conflicts, ['spec.replicas']);
    });

    it('overwrites with the text, and keeps the hidden and nameless parts of what is there now', async () => {
      const text = await open(deployment);
      const theirs = decodeValue(bytes(deployment), storedValue(deployment));
      const theirText = renderYaml(theirs).replace('manager: kube-controller-manager', 'manager: somebody-else');
      const withTheirField = withUnknownField(
        encodeEdit(theirs, theirText.replace(/replicas: 3$/m, 'replicas: 9'), 'yaml'),
      );
      await store.put(bytes(deployment), withTheirField);
      answer = () => true;
      await saveObject(deployment, text.replace(/paused: .*\n/, '').replace(/^ {2}replicas: 3$/m, '  replicas: 4'));
      assert.equal(conflicts.length, 1);
      const now = await store.get(bytes(deployment));
      const decoded = decodeValue(bytes(deployment), now?.value ?? new Uint8Array());
      assert.equal(((decoded.object as JsonObject).spec as JsonObject).replicas, 4);
      assert.match(JSON.stringify((decoded.object as JsonObject).metadata), /somebody-else/);
      assert.equal(decoded.unknownFields?.length, 1);
    });

    it('refuses a bad text with every problem and its place, before it asks anything', async () => {
      const text = await open(deployment);
      await store.put(bytes(deployment), withUnknownField(storedValue(deployment)));
      confirm = () => assert.fail('nothing was to be confirmed');
      const bad = text.replace(/^ {2}replicas: 3$/m, '  replica: 3\n  minReadySeconds: soon');
      await assert.rejects(saveObject(deployment, bad), error => {
        assert.ok(isEditError(error), String(error));
        assert.deepEqual(
          error.problems.map(({ code, suggestion }) => [code, suggestion]),
          [
            ['unknownField', 'replicas'],
            ['wrongType', undefined],
          ],
        );
        assert.equal(bad.split('\n')[error.line - 1], '  replica: 3');
        return true;
      });
    });

    it('is created from YAML or JSON, where an API server looks for it', async () => {
      const key = '/registry/configmaps/shop/made';
      const made = 'apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: made\n  namespace: shop\ndata:\n  a: b\n';
      for (const text of [
        made,
        '{"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":"made","namespace":"shop"}}',
      ]) {
        await store.delete(bytes(key));
        loaded(0n, '');
        assert.equal((await saveObject(key, text)).kind, 'written');
        const found = await store.get(bytes(key));
        assert.equal(decodeValue(bytes(key), found?.value ?? new Uint8Array()).format, 'kubernetes-protobuf');
        assert.equal((await metadataOf(key)).name, 'made');
      }
      loaded(0n, '');
      for (const text of [
        '',
        'just text',
        made.replace('name: made', 'name: other'),
        made.replace('kind: ConfigMap\n', ''),
      ]) {
        await store.delete(bytes(key));
        await assert.rejects(saveObject(key, text), isEditError);
        assert.equal(await store.get(bytes(key)), undefined);
      }
    });

    it('keeps the uid of an object that another client has created anew', async () => {
      const text = await open(deployment);
      const { uid } = await metadataOf(deployment);
      const anew = renderYaml(decodeValue(bytes(deployment), storedValue(deployment))).replaceAll(String(uid), 'anew');
      await store.put(bytes(deployment), encodeNew(bytes(deployment), anew, 'yaml', registryPrefixes));
      answer = () => true;
      await saveObject(deployment, text.replace(/^ {2}replicas: 3$/m, '  replicas: 4'));
      assert.equal(conflicts.length, 1);
      assert.equal((await metadataOf(deployment)).uid, 'anew');
      assert.equal(((await objectOf(deployment)).spec as JsonObject).replicas, 4);
    });

    const scaled = (text: string, replicas: number) => text.replace(/^ {2}replicas: 3$/m, `  replicas: ${replicas}`);
    const set = (path: string, to: JsonValue) => updateField(store, deployment, path.split('.'), () => to);
    const fields = (...paths: string[]) =>
      Promise.all(paths.map(path => readField(store, deployment, ...path.split('.'))));

    it('is merged and reviewed again while its status keeps changing, also after a compaction', async () => {
      const text = await open(deployment);
      await set('spec.paused', true);
      await etcd.etcdctl(['compact', String(await stored(''))]);
      let reviews = 0;
      confirm = () => (++reviews <= 7 ? set('status.collisionCount', reviews) : undefined);
      await saveObject(deployment, scaled(text, 4));
      assert.deepEqual(
        [reviews, ...(await fields('spec.replicas', 'spec.paused', 'status.collisionCount'))],
        [8, 4, true, 7],
      );
    });

    it('keeps a field that was changed again while the user was asked, unless the user insists', async () => {
      const text = await open(deployment);
      await set('spec.replicas', 9);
      answer = async () => {
        await set('spec.replicas', 10);
        return conflicts.length === 1;
      };
      await assert.rejects(saveObject(deployment, scaled(text, 4)), error => hasCode(error, 'key.conflict'));
      assert.deepEqual(
        [conflicts.map(({ isRepeated }) => isRepeated), await fields('spec.replicas')],
        [[false, true], [10]],
      );
    });

    it('is asked about at most twice for a field that keeps changing, and keeps all other changes', async () => {
      const text = await open(deployment);
      await set('spec.replicas', 9);
      answer = async () => {
        await set('spec.replicas', 10 + conflicts.length);
        await set('spec.progressDeadlineSeconds', 400);
        await set('spec.paused', true);
        return true;
      };
      await saveObject(deployment, scaled(text, 4).replace('DeadlineSeconds: 300', 'DeadlineSeconds: 500'));
      assert.deepEqual(
        conflicts.map(({ merged }) => merged?.conflicts.length),
        [1, 2],
      );
      assert.deepEqual(await fields('spec.replicas', 'spec.progressDeadlineSeconds', 'spec.paused'), [4, 500, true]);
    });

    it('is asked about if its deletion has begun', async () => {
      const text = await open(deployment);
      await set('metadata.deletionTimestamp', '2027-01-01T00:00:00Z');
      answer = () => false;
      await assert.rejects(saveObject(deployment, scaled(text, 4)));
      assert.equal(conflicts[0]?.merged?.lifecycle, 'deleting');
    });

    it('keeps merged changes if the user saves again before the document shows them', async () => {
      const text = await open(deployment);
      await set('spec.paused', true);
      const result = await saveObject(deployment, scaled(text, 4));
      const base = bases.baseOf(uri);
      assert.ok(base && result.kind === 'written');
      const { keyValue, textValue } = result;
      bases.wasSaved(uri, { ...base, ...stateOf(keyValue, undefined), value: keyValue.value, textValue, digest: '' });
      await saveObject(deployment, text);
      assert.deepEqual(await fields('spec.replicas', 'spec.paused'), [3, true]);
    });

    it('stays text elsewhere', async () => {
      const text = 'apiVersion: v1\nkind: ConfigMap # mine\n';
      loaded(0n, '');
      await save(text);
      assert.equal(await value(), text);
      await save(`${text}data: {}\n`, { origin: undefined });
      assert.equal(await value(), `${text}data: {}\n`);
    });

    it('is written only when the user confirms', async () => {
      const text = await open(deployment);
      confirm = () => {
        throw new EtcdscopeError('cancelled');
      };
      await assert.rejects(saveObject(deployment, text.replace(/replicas: 3$/m, 'replicas: 6')), error =>
        hasCode(error, 'cancelled'),
      );
      assert.deepEqual((await store.get(bytes(deployment)))?.value, storedValue(deployment));
    });
  });
});

/** The same object with a field 1000 at the end of its message, as a newer Kubernetes might have written it. */
function withUnknownField(value: Uint8Array): Uint8Array {
  const { envelope } = decodeValue(bytes('/'), value);
  assert.ok(envelope);
  const message = value.subarray(envelope.start, envelope.end);
  const field = Uint8Array.of(0xc0, 0x3e, 1);
  // In front of the envelope's field 2 stand its tag and the length of the message.
  const before = value.subarray(0, envelope.start - varint(message.length).length);
  return concatBytes(before, varint(message.length + field.length), message, field, value.subarray(envelope.end));
}

function varint(number: number): Uint8Array {
  const bytes: number[] = [];
  for (let rest = number; ; rest = Math.floor(rest / 128)) {
    if (rest < 128) {
      return Uint8Array.from([...bytes, rest]);
    }
    bytes.push((rest % 128) + 128);
  }
}
