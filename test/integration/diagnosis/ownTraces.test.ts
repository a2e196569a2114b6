import assert from 'node:assert/strict';
import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { runCommandLine } from '#test/support/commandLine';
import { type RunningEtcd, startEtcd } from '#test/support/etcd/index';
import { listReadingCommands } from '#test/support/readingCommands';
import { temporaryFolder } from '#test/support/temporaryFolder';

describe('what reading leaves in the log of a member with TLS @slow', function () {
  this.timeout(300_000);
  let etcd: RunningEtcd;
  let folder: string;
  let address: string;
  const variables: Record<string, string> = {};

  before(async () => {
    etcd = await startEtcd({ tls: 'mutual' });
    folder = temporaryFolder();
    address = new URL(etcd.endpoints.join()).host;
    const { ca, client } = etcd.certificates ?? assert.fail();
    for (const [name, content] of Object.entries({ CACERT: ca, CERT: client.certificate, KEY: client.key })) {
      await writeFile(join(folder, name), content);
      variables[`ETCDCTL_${name}`] = join(folder, name);
    }
  });
  after(async () => {
    await etcd?.stop();
  });

  const readLog = () => etcd.members[0]?.log() ?? assert.fail();
  const listRejections = () => readLog().match(/.*rejected connection.*/g) ?? [];

  it('has no rejected connection, except that which checks that a certificate is required', async () => {
    for (const line of await listReadingCommands()) {
      const before = listRejections().length;
      const words = Array.from(line.matchAll(/'([^']*)'|\S+/g), ([word, quoted]) => quoted ?? word);
      await runCommandLine(words, { ...variables, ETCDCTL_ENDPOINTS: address }, folder);
      const added = listRejections().slice(before);
      const unexpected = added.filter(rejection => !rejection.includes("didn't provide a certificate"));
      assert.deepEqual(line.startsWith('health') ? unexpected : added, [], line);
    }
  });

  it('has no plaintext if the scheme and the certificates are omitted', async () => {
    for (const command of ['members', 'health', 'list', 'diagnose']) {
      await runCommandLine([command, '--endpoints', address]);
    }
    assert.doesNotMatch(readLog(), /does not look like a TLS handshake/);
  });

  it('has nothing that a diagnosis reports', async () => {
    await mkdir(join(folder, 'logs'));
    await writeFile(join(folder, 'logs/etcd.log'), readLog());
    const { stdout } = await runCommandLine(['diagnose', join(folder, 'logs'), '-o', 'json']);
    const { causes, symptoms } = JSON.parse(stdout);
    assert.deepEqual({ causes, symptoms }, { causes: [], symptoms: [] });
  });
});
