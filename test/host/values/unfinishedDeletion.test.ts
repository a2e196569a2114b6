import assert from 'node:assert/strict';
import * as vscode from 'vscode';
import { bytesFromText } from '#core/base/bytes';
import { eventually } from '#test/support/eventually';
import { answering, scriptDialogs } from '../scriptedDialogs';
import {
  closeEditors,
  openEditor,
  startTestCluster,
  type TestCluster,
  type as typeText,
  uriOf,
  valueText,
} from '../testCluster';

const copy = 'Copy kubectl Command';
const remove = 'Delete Key…';

describe('saving an object without the finalizer that its deletion waits for', function () {
  this.timeout(60_000);
  let cluster: TestCluster;
  /** The questions before a save, each of which is answered with Save Anyway. */
  let objections: string[] = [];

  before(async () => {
    cluster = await startTestCluster();
  });
  after(() => cluster?.stop());
  afterEach(async () => {
    await closeEditors();
    await cluster.store.deletePrefix(bytesFromText(''));
  });

  const put = (key: string, kind: string, parts: object) => {
    const metadata = { name: 'old', deletionTimestamp: '2026-12-01T12:00:00Z' };
    return cluster.put(key, JSON.stringify({ kind, apiVersion: 'v1', metadata, ...parts }));
  };
  /** @param name A new one for each test: VS Code keeps documents for minutes after their editors are closed. */
  const putConfigMap = async (name: string) => {
    const key = `/registry/configmaps/shop/${name}`;
    const finalizers = ['example.com/cleanup'];
    const metadata = { name, namespace: 'shop', deletionTimestamp: '2026-12-01T12:00:00Z', finalizers };
    await put(key, 'ConfigMap', { metadata });
    return key;
  };
  /** @param name A new one for each test, as for ConfigMaps. */
  const putNamespace = async (name: string) => {
    const key = `/registry/namespaces/${name}`;
    await put(key, 'Namespace', { spec: { finalizers: ['kubernetes'] } });
    return key;
  };

  /**
   * Removes the finalizers of an object in its document, and saves it. Answers each message with the next of the
   * answers, until `isDone`.
   * @returns the messages with their buttons.
   */
  const saveWithoutFinalizers = async (
    context: Mocha.Context,
    key: string,
    answers: readonly (string | undefined)[],
    { isDone, beforeAnswer }: { isDone?: () => Promise<boolean>; beforeAnswer?: () => Promise<unknown> } = {},
  ): Promise<readonly string[]> => {
    const shown: string[] = [];
    objections = [];
    const answer = async (message: string, ...rest: readonly (vscode.MessageOptions | string)[]) => {
      if (message.startsWith('Write directly to etcd')) {
        return 'Save and Allow in This Window';
      }
      const buttons = rest.filter(each => typeof each === 'string');
      if (buttons.includes('Save Anyway')) {
        objections.push(`${message} ${(rest[0] as vscode.MessageOptions).detail}`);
        return 'Save Anyway';
      }
      const chosen = answers[shown.length];
      shown.push([message, ...buttons].join(' | '));
      assert.ok(chosen === undefined || buttons.includes(chosen), `${chosen} is not among ${buttons.join(', ')}`);
      // Nobody answers while the save is still under way.
      await eventually(
        'all documents to be saved',
        () => !vscode.workspace.textDocuments.some(({ isDirty }) => isDirty),
      );
      await beforeAnswer?.();
      return chosen;
    };
    await answering(context, [], async () => {
      const endScript = scriptDialogs({ information: answer, warning: answer });
      try {
        const document = await openEditor(uriOf(key));
        const text = document.getText().replace(/^ *finalizers:\n( *- .*\n?)+/m, '');
        assert.notEqual(text, document.getText());
        await typeText(document, text);
        assert.equal(await document.save(), true, shown.join('\n'));
        await eventually('the questions and their effect', async () => {
          assert.ok(shown.length >= answers.length);
          assert.notEqual(await isDone?.(), false);
        });
      } finally {
        endScript();
      }
    });
    return shown;
  };

  it('offers to finish the deletion, which can be undone', async function () {
    const key = await putConfigMap('finished');
    const shown = await saveWithoutFinalizers(this, key, [remove, 'Delete Key', 'Undo', undefined]);
    assert.deepEqual(shown, [
      `'${key}' stays Terminating, although it has no finalizers left. The API server removes it when it is deleted again. | ${copy} | ${remove}`,
      `Delete the key '${key}'? | Delete Key`,
      `Deleted '${key}'. | Undo`,
      `Restored '${key}'.`,
    ]);
    assert.doesNotMatch(valueText(await cluster.get(key)) ?? '', /finalizers/);
  });

  it('deletes nothing that was written since', async function () {
    const key = await putConfigMap('rewritten');
    const shown = await saveWithoutFinalizers(this, key, [remove, 'Delete Key', undefined], {
      beforeAnswer: () => cluster.put(key, 'created again'),
    });
    assert.equal(shown[2], `'${key}' was not deleted: it was changed or deleted after you saved it.`);
    assert.equal(valueText(await cluster.get(key)), 'created again');
  });

  it('warns about the objects in a namespace, and can put its finalizer back', async function () {
    const key = await putNamespace('abandoned');
    await put('/registry/configmaps/abandoned/a', 'ConfigMap', {});
    await put('/registry/secrets/abandoned/b', 'Secret', {});
    const hasFinalizer = async () => /"finalizers":\["kubernetes"\]/.test(valueText(await cluster.get(key)) ?? '');
    const [warning] = await saveWithoutFinalizers(this, key, ['Undo', undefined], { isDone: hasFinalizer });
    assert.match(objections.join(), /can cause problems in Kubernetes.*would stay in etcd/s);
    assert.equal(
      warning,
      `Kubernetes no longer deletes the objects in '${key}', because its finalizer is gone. Left in it: 2 keys (configmaps, secrets). Put the finalizer back before you delete the namespace again: otherwise, its objects stay in etcd. | Undo | ${copy}`,
    );
  });

  it('warns that custom resources lose their API, and can put the finalizer of their definition back', async function () {
    const key = '/registry/apiextensions.k8s.io/customresourcedefinitions/orders.example.com';
    const metadata = {
      name: 'orders.example.com',
      deletionTimestamp: '2026-12-01T12:00:00Z',
      finalizers: ['customresourcecleanup.apiextensions.k8s.io'],
    };
    await put(key, 'CustomResourceDefinition', { apiVersion: 'apiextensions.k8s.io/v1', metadata });
    await put('/registry/example.com/orders/shop/first', 'Order', { apiVersion: 'example.com/v1' });
    const hasFinalizer = async () => /customresourcecleanup/.test(valueText(await cluster.get(key)) ?? '');
    // The API server would refuse a new finalizer on an object that is being deleted.
    const answers = ['Undo', 'Write Anyway', undefined];
    const [warning] = await saveWithoutFinalizers(this, key, answers, { isDone: hasFinalizer });
    assert.match(objections.join(), /can cause problems in Kubernetes.*would stay in etcd/s);
    assert.equal(
      warning,
      `Kubernetes no longer deletes the custom resources of '${key}', because its finalizer is gone. Left in etcd: 1 key. Without the definition, they have no API: no request shows them. Put the finalizer back before you delete the definition again. | Undo`,
    );
  });

  it('offers only the command of kubectl for an empty namespace', async function () {
    const key = await putNamespace('emptied');
    const command = 'kubectl delete namespaces emptied';
    const isDone = async () => (await vscode.env.clipboard.readText()) === command;
    const [notice] = await saveWithoutFinalizers(this, key, [copy], { isDone });
    assert.deepEqual(objections, []);
    assert.match(notice ?? '', /No objects of this namespace are left in this etcd\. \| Copy kubectl Command$/);
  });
});
