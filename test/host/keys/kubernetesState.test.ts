import assert from 'node:assert/strict';
import * as vscode from 'vscode';
import { bytesFromText } from '#core/base/bytes';
import type { EtcdStore } from '#core/etcd/etcdStore';
import { openEtcd } from '#core/etcd/openEtcd';
import { listLevel } from '#core/keyspace/listLevel';
import { walkKeys } from '#core/keyspace/walkKeys';
import { startDemoEtcd } from '#test/support/demo/demoEtcd';
import type { RunningEtcd } from '#test/support/etcd/index';
import { temporaryFolder } from '#test/support/temporaryFolder';
import { uriFromKey } from '#vscode/shared/targets/keyUri';
import { setConnections, untilConnected } from '../testConnections';

/** Two keys of the 707 hang on leases of a minute and may be gone by now (test/fixtures/kubernetes-a/README.md). */
const keysOnShortLeases = 2;

describe("a real cluster's state", () => {
  let directory: string;
  let etcd: RunningEtcd;
  let store: EtcdStore;

  before(async function () {
    this.timeout(120_000);
    directory = temporaryFolder();
    etcd = await startDemoEtcd(directory);
    store = await openEtcd({ endpoints: etcd.endpoints });
    await setConnections([{ id: 'state', name: 'State', endpoints: etcd.endpoints, readOnly: true }]);
    await untilConnected('state');
  });

  after(async () => {
    await setConnections(undefined);
    store?.close();
    await etcd?.stop();
  });

  it('lists all of its directories and keys', async () => {
    const { children } = await listLevel(store, bytesFromText('/registry/'));
    assert.equal(children.length, 71);
    assert.ok(children.every(child => !child.isLeaf));
    const keys = children.reduce((sum, child) => sum + child.count, 0);
    assert.ok(keys <= 707 && keys >= 707 - keysOnShortLeases, String(keys));
  });

  it('has a text for every key that is not encrypted, and the stored bytes of the others', async () => {
    const encrypted: string[] = [];
    let opened = 0;
    for await (const { keys } of walkKeys(store, bytesFromText('/registry/'))) {
      const contents: (Uint8Array | undefined)[] = [];
      // One after the other, they mostly wait. All at once, the deadline of the last call includes the work for all
      // others.
      for (let at = 0; at < keys.length; at += 16) {
        const uris = keys.slice(at, at + 16).map(key => uriFromKey({ connectionId: 'state', key }));
        contents.push(...(await Promise.all(uris.map(readUnlessGone))));
      }
      for (const content of contents.filter(found => found !== undefined)) {
        const text = Buffer.from(content).toString();
        opened++;
        if (!/^apiVersion: /.test(text)) {
          encrypted.push(text);
        }
      }
    }
    assert.ok(opened >= 707 - keysOnShortLeases, String(opened));
    // What the README of the state says is encrypted: 16 Secrets, 2 ConfigMaps, 3 custom resources.
    assert.equal(encrypted.length, 21);
    assert.ok(encrypted.every(text => text.startsWith('k8s:enc:')));
  }).timeout(60_000);
});

/** A key that was listed may go with its lease before it is read. How many may is counted by the caller. */
async function readUnlessGone(uri: vscode.Uri): Promise<Uint8Array | undefined> {
  try {
    return await vscode.workspace.fs.readFile(uri);
  } catch (error) {
    if (error instanceof vscode.FileSystemError && error.code === 'FileNotFound') {
      return undefined;
    }
    throw error;
  }
}
