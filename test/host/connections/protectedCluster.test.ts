import assert from 'node:assert/strict';
import * as vscode from 'vscode';
import { bytesFromText } from '../../../src/core/base/bytes';
import { commands } from '../../../src/manifest/commands';
import { type RunningEtcd, startEtcd } from '../../support/etcd';
import { eventually } from '../../support/eventually';
import { answering } from '../scriptedDialogs';
import { closeEditors, uriOf } from '../testCluster';
import { setConnections, untilConnected } from '../testConnections';

describe('a second connection to a protected cluster', () => {
  let etcd: RunningEtcd;
  let first: string;
  let second: string;

  before(async () => {
    etcd = await startEtcd({ members: 3 });
    [first = '', second = ''] = etcd.endpoints;
  });
  after(async () => {
    await closeEditors();
    await setConnections(undefined);
    await etcd?.stop();
  });

  const other = () => ({ id: 'other', name: 'Other', endpoints: [second] });
  const write = (key: string) => vscode.workspace.fs.writeFile(uriOf(key, 'other'), bytesFromText('written'));
  const stored = async (key: string) => (await etcd.etcdctl(['get', key, '--print-value-only'])).trim();

  it('is read-only through a different member and a broken entry, until the mark is removed', async () => {
    const broken = { name: 'Live', endpoints: [first], readOnly: true, tls: { caFile: 'relative.crt' } };
    await setConnections([broken, other()]);
    await untilConnected('other');
    await assert.rejects(async () => write('/refused'), /'Live' leads to the same cluster, and is read-only|readonly/i);
    assert.equal(await stored('/refused'), '');
    await setConnections([other()]);
    await eventually('a write', async () => assert.doesNotReject(async () => write('/allowed')));
    assert.equal(await stored('/allowed'), 'written');
  });

  it('becomes production while it is connected', async function () {
    await setConnections([{ name: 'Live', endpoints: [first], production: true }, other()]);
    const target = { connectionId: 'other', key: bytesFromText('/allowed') };
    await eventually('the warning', async () => {
      const ask = async () => vscode.commands.executeCommand(commands.deleteKey, target);
      const { dialogs } = await answering(this, [undefined], ask);
      assert.match(dialogs[0]?.detail ?? '', /PRODUCTION: Other/);
      return true;
    });
  });
});
