import assert from 'node:assert/strict';
import { bytesFromText } from '#core/base/bytes';
import { eventually } from '#test/support/eventually';
import { editorStorage } from '#test/support/memoryStorage';
import { SaveWarning } from '#vscode/values/saving/saveWarning';
import { answering } from '../scriptedDialogs';
import {
  closeEditors,
  openEditor,
  startTestCluster,
  type TestCluster,
  type as typeText,
  uriOf,
  valueText,
} from '../testCluster';

const key = '/registry/lab.example.com/widgets/shop/first';

describe('the warning before the first save on a connection', function () {
  this.timeout(60_000);
  let cluster: TestCluster;

  before(async () => {
    cluster = await startTestCluster();
  });
  after(() => cluster?.stop());
  afterEach(closeEditors);

  it('shows once for each connection and each time in production, and nothing is written before', async function () {
    const metadata = { name: 'first', namespace: 'shop' };
    const widget = { kind: 'Widget', apiVersion: 'lab.example.com/v1', metadata, size: 4 };
    await cluster.put(key, JSON.stringify(widget));
    for (const connectionId of ['writable', 'production']) {
      const isProduction = connectionId === 'production';
      const document = await openEditor(uriOf(key, connectionId));
      const setSize = async (size: number) => {
        assert.match(document.getText(), /^size: \d+$/m);
        await typeText(document, document.getText().replace(/^size: \d+$/m, `size: ${size}`));
        await eventually('an unsaved change', () => document.isDirty);
      };
      const before = await cluster.get(key);
      await setSize(5);
      const refused = await answering(this, [undefined], async () => document.save());
      assert.equal(refused.result, false);
      assert.equal((await cluster.get(key))?.modRevision, before?.modRevision);
      assert.match(refused.dialogs[0]?.detail ?? '', /admission and validation/i);
      assert.match(refused.dialogs[0]?.detail ?? '', isProduction ? /PRODUCTION/ : /Writable/);
      const answer = isProduction ? 'Save' : 'Save and Allow in This Window';
      assert.equal((await answering(this, [answer], async () => document.save())).result, true);
      await setSize(6);
      const again = await answering(this, isProduction ? ['Save'] : [], async () => document.save());
      assert.deepEqual([again.result, again.dialogs.length], [true, Number(isProduction)]);
      assert.match(valueText(await cluster.get(key)) ?? '', /"size":6/);
      await closeEditors();
    }
  });

  it('can be turned off permanently for one connection', async function () {
    const memory = editorStorage();
    const target = (connectionId: string) => ({ connectionId, key: bytesFromText(key) });
    const inFirstWindow = new SaveWarning({ find: () => undefined }, memory);
    const never = 'Save and Always Allow for This Connection';
    const { dialogs } = await answering(this, [never], () => inFirstWindow.ask(target('writable')));
    assert.deepEqual(dialogs[0]?.choices, ['Save and Allow in This Window', never]);
    assert.match(dialogs[0]?.detail ?? '', /^Key: '.*\/widgets\/shop\/first'$/m);
    const inNextWindow = new SaveWarning({ find: () => undefined }, memory);
    assert.equal(inNextWindow.isNeeded(target('writable')), false);
    assert.equal(inNextWindow.isNeeded(target('production')), true);
  });

  it('shows once if several documents are saved at the same time', async function () {
    const warning = new SaveWarning({ find: () => undefined }, editorStorage());
    const ask = () => warning.ask({ connectionId: 'writable', key: bytesFromText(key) });
    const { dialogs } = await answering(this, ['Save and Allow in This Window'], () =>
      Promise.all([ask(), ask(), ask()]),
    );
    assert.equal(dialogs.length, 1);
  });
});
