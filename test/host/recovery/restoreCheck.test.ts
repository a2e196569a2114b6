import assert from 'node:assert/strict';
import * as vscode from 'vscode';
import { writtenText } from '#capabilities/recovery/restore/bulkRestoration';
import { bytesFromText } from '#core/base/bytes';
import { Emitter } from '#core/base/emitter';
import type { EtcdStore } from '#core/etcd/etcdStore';
import { openEtcd } from '#core/etcd/openEtcd';
import { registryPrefixes } from '#core/kubernetes/registryPath';
import { applyChanges } from '#core/writes/applyChanges';
import { planChanges } from '#core/writes/changePlan';
import { type RunningEtcd, startEtcd } from '#test/support/etcd/index';
import { eventually } from '#test/support/eventually';
import { followRestoration } from '#vscode/recovery/restore/restoreCheck';
import type { Connection } from '#vscode/shared/connections/connection';
import type { Services } from '#vscode/shared/services';
import type { RecentWrite } from '#vscode/shared/writes/recentWrites';
import { scriptDialogs } from '../scriptedDialogs';
import { closeEditors } from '../testCluster';
import { servicesOver } from '../testServices';

const bytes = bytesFromText;
const configuration = { id: 'shop', name: 'Shop', endpoints: [] };
const log = { info: () => undefined, error: () => undefined, show: () => undefined } as unknown as Services['log'];
const names = ['/registry/configmaps/shop/a', '/registry/configmaps/shop/b', '/registry/configmaps/shop/c'];
const hour = 3_600_000;

describe('what happens to restored keys afterwards', function () {
  this.timeout(60_000);
  let etcd: RunningEtcd;
  let store: EtcdStore;
  /** Deletes what Kubernetes would delete. */
  let controller: EtcdStore;
  let messages: string[];
  let answer: string | undefined;

  beforeEach(async () => {
    etcd = await startEtcd();
    store = await openEtcd({ endpoints: etcd.endpoints });
    controller = await openEtcd({ endpoints: etcd.endpoints });
    messages = [];
    answer = undefined;
    const show =
      (kind: string) =>
      async (message: string, ...buttons: readonly string[]) => {
        messages.push(`${kind}: ${message}`);
        const chosen = buttons.find(button => button === answer);
        answer = undefined;
        return chosen;
      };
    scriptDialogs({ information: show('info'), warning: show('warning') });
  });
  afterEach(async () => {
    await closeEditors();
    store?.close();
    controller?.close();
    await etcd?.stop();
  });

  /** Writes keys as a restoration does. */
  async function restore(keys = names): Promise<RecentWrite> {
    const desired = keys.map(key => ({ key: bytes(key), value: bytes('{"kind":"ConfigMap","metadata":{}}') }));
    const { changes } = await applyChanges(store, await planChanges(store, desired));
    const revision = changes[0]?.revision ?? 0n;
    return {
      connectionId: 'shop',
      generation: undefined,
      sentence: writtenText(changes, keys.length, registryPrefixes),
      range: { key: bytes('/') },
      revision,
      applied: changes,
    };
  }

  /** Repeats an event until it has ended the checks: they do not say when they begin to listen. */
  async function ends(following: Promise<void>, fire: () => void): Promise<void> {
    const firing = setInterval(fire, 20);
    await following.finally(() => clearInterval(firing));
  }

  it('accounts for written keys that are not checked', async () => {
    const write = await restore([...names, '/registry/services/endpoints/shop/web']);
    await followRestoration(servicesOver(store, log, configuration), write, { delays: [0] });
    assert.match(messages.join(), /^info: All 3 restored keys .* Not checked, .*: 1 key\./);
  });

  it('is reported once if all are still there', async () => {
    const write = await restore();
    assert.equal(write.sentence, 'Wrote 3 of 3 keys. If Kubernetes removes them within a minute, a warning follows.');
    await followRestoration(servicesOver(store, log, configuration), write, { delays: [0, 0] });
    assert.deepEqual(messages, [
      `info: All 3 restored keys are still there after 0 seconds. This is about the restore of '${names[0]}'.`,
    ]);
  });

  it('is reported at once if some were deleted, with a list of all', async () => {
    const write = await restore();
    await controller.delete(bytes(names[1] as string));
    answer = 'Show Keys';
    // The last check is in an hour. Closing the window ends it.
    const closing = new AbortController();
    const options = { delays: [0, hour], signal: closing.signal };
    const following = followRestoration(servicesOver(store, log, configuration), write, options);
    await eventually('the list of changes', () =>
      assert.equal(vscode.window.activeTextEditor?.document.uri.scheme, 'etcd-changes'),
    );
    closing.abort();
    await following;
    assert.equal(messages.length, 1);
    assert.match(
      messages[0] ?? '',
      /^warning: Deleted again: 1 of 3 restored keys, '\/registry\/configmaps\/shop\/b'\./,
    );
    const text = vscode.window.activeTextEditor?.document.getText() ?? '';
    assert.match(text, /\nDeleted again: 1 key\. .*\n\/registry\/configmaps\/shop\/b\n\nStill there: 2 keys\.\n/);
  });

  it('is not repeated if nothing else was deleted', async () => {
    const write = await restore();
    await controller.delete(bytes(names[1] as string));
    await followRestoration(servicesOver(store, log, configuration), write, { delays: [0, 0, 0] });
    assert.equal(messages.length, 1);
  });

  it('does not matter for keys that no API server reads', async () => {
    const write = await restore(['/app/setting']);
    assert.equal(write.sentence, 'Restored 1 of 1 key.');
    await followRestoration(servicesOver(store, log, configuration), write, { delays: [0] });
    assert.deepEqual(messages, []);
  });

  it('does not matter after Undo, or in a closed connection', async () => {
    const services = servicesOver(store, log, configuration);
    const states = new Emitter<Connection>();
    let intent: Connection['intent'] = 'open';
    const connection = () => ({ ...(services.connections.all[0] as Connection), intent });
    const connections = { ...services.connections, find: connection, onDidChangeState: states.event };
    const write = await restore();
    const recentWrites = await services.recentWrites();
    recentWrites.add(write);
    const options = { delays: [hour] };
    const undone = followRestoration({ ...services, connections }, write, options);
    const other = await restore(['/registry/configmaps/shop/other']);
    const closed = followRestoration({ ...services, connections }, other, options);
    recentWrites.take(write);
    await ends(undone, () => services.keyChanges.fire({ connectionId: 'shop', ...write.range }));
    intent = 'closed';
    await ends(closed, () => states.fire(connection()));
    assert.deepEqual(messages, []);
  });

  it('is unknown if the cluster cannot be reached, and can be checked again', async () => {
    const write = await restore();
    await etcd.stop();
    answer = 'Check Again';
    await followRestoration(servicesOver(store, log, configuration), write, { delays: [0] });
    await eventually('two messages', () => assert.equal(messages.length, 2));
    for (const message of messages) {
      assert.match(message, /^warning: It is unknown whether Kubernetes has kept 3 keys\. /);
    }
  });
});
