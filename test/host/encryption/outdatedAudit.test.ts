/** The judge is a new audit: it finds the plaintext in the history, although the Secrets are as they were. */

import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import * as vscode from 'vscode';
import { bytesFromText as bytes } from '#core/base/bytes';
import { encryptAtRest } from '#core/encryption/encryptAtRest';
import { parseEncryptionConfiguration } from '#core/encryption/parseEncryptionConfiguration';
import type { EtcdStore } from '#core/etcd/etcdStore';
import { commands } from '#manifest/commands';
import { extensionId } from '#manifest/ids';
import type { RunningEtcd } from '#test/support/etcd/index';
import { watchersOf } from '#test/support/etcd/watchers';
import { withEtcd } from '#test/support/etcd/withEtcd';
import { eventually } from '#test/support/eventually';
import { temporaryFolder } from '#test/support/temporaryFolder';
import { skipIfPackaged } from '../scriptedDialogs';
import { shownReport, waitForReportText } from '../shownParts';
import { closeEditors } from '../testCluster';
import { setConnections, untilConnected } from '../testConnections';

const secret = bytes('{"apiVersion":"v1","kind":"Secret"}');
const plainKey = bytes('/registry/secrets/shop/plain');
const keys = [{ name: 'one', secret: Buffer.alloc(32, 1).toString('base64') }];
const configuration = JSON.stringify({
  apiVersion: 'apiserver.config.k8s.io/v1',
  kind: 'EncryptionConfiguration',
  resources: [{ resources: ['secrets'], providers: [{ secretbox: { keys } }, { identity: {} }] }],
});

describe('a green audit after a Secret was written in plaintext', function () {
  this.timeout(120_000);
  before(function () {
    skipIfPackaged(this);
  });
  afterEach(async () => {
    await closeEditors();
    await setConnections(undefined);
  });

  const checkAfter = (connectionId: string, change: (store: EtcdStore, etcd: RunningEtcd) => Promise<unknown>) =>
    withEtcd({}, async ({ etcd, open }) => {
      const store = await open();
      const putEncrypted = (name: string) => {
        const key = bytes(`/registry/secrets/shop/${name}`);
        return store.put(key, encryptAtRest(key, secret, parseEncryptionConfiguration(configuration)).value);
      };
      await putEncrypted('db');
      const file = join(temporaryFolder(), 'encryption.json');
      await writeFile(file, configuration);
      await vscode.extensions.getExtension(extensionId)?.activate();
      const { endpoints } = etcd;
      await setConnections([{ id: connectionId, name: connectionId, endpoints, encryptionConfigurationFile: file }]);
      await untilConnected(connectionId);
      const audit = () => vscode.commands.executeCommand(commands.auditEncryption, { connectionId });
      await audit();
      await waitForReportText(/Encrypted now: 1 Secret/);
      // This also shows that the Secrets are watched.
      await putEncrypted('web');
      await waitForReportText(/now has 2 Secrets/);
      assert.equal(shownReport()?.verdict.level, 'information');
      await audit();
      await waitForReportText(/Encrypted now: 2 Secrets/);
      assert.equal(shownReport()?.verdict.level, 'good');

      await change(store, etcd);
      await eventually('the outdated audit', () => {
        const { level, sentence, detail } = shownReport()?.verdict ?? assert.fail();
        assert.match(`${level} ${sentence} ${detail}`, /^information No Secret is in plaintext now\. Older revisions/);
      });

      await audit();
      await waitForReportText(/1 older revision is still plaintext/);
      assert.equal(shownReport()?.notice, undefined);
    });

  it('does not return when that Secret is deleted', () =>
    checkAfter('deleted-later', async store => {
      await store.put(plainKey, secret);
      await waitForReportText(/Not encrypted: 1 of 3 Secrets/);
      await store.delete(plainKey);
    }));

  it('ends also if that Secret is deleted before the page has shown it', () =>
    checkAfter('deleted-at-once', async store => {
      await store.put(plainKey, secret);
      await store.delete(plainKey);
    }));

  for (const [name, isCompacted] of [
    ['paused', false],
    ['compacted', true],
  ] as const) {
    it(`ends also if that Secret came and went while nothing watched it: ${name}`, () =>
      checkAfter(name, async (store, etcd) => {
        const settings = vscode.workspace.getConfiguration('etcdscope.keyspace');
        await settings.update('rowDetails', false, vscode.ConfigurationTarget.Global);
        try {
          await vscode.commands.executeCommand('workbench.view.explorer');
          await eventually('the watch to end', async () => assert.equal(await watchersOf(etcd), 0));
          const { revision } = await store.put(plainKey, secret);
          if (isCompacted) {
            await etcd.etcdctl(['compact', String(revision)]);
          }
          await store.delete(plainKey);
        } finally {
          await settings.update('rowDetails', undefined, vscode.ConfigurationTarget.Global);
        }
      }));
  }
});
