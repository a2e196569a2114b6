/** What `snapshot check` concludes on a monitoring host that has no keys, from the cluster and from names of files. */

import assert from 'node:assert/strict';
import { copyFile, link, mkdir, utimes, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { bytesFromText } from '#core/base/bytes';
import { encryptAtRest } from '#core/encryption/encryptAtRest';
import { parseEncryptionConfiguration } from '#core/encryption/parseEncryptionConfiguration';
import { configurationWith, providerWith } from '#test/support/backupKeys';
import { runCommandLine } from '#test/support/commandLine';
import { makeCertificates, type RunningEtcd, startEtcd } from '#test/support/etcd/index';
import { putTogether } from '#test/support/putTogether';
import { temporaryFolder } from '#test/support/temporaryFolder';

const hour = 3_600_000;
const timeInName = (hoursAgo: number) =>
  new Date(Date.now() - hoursAgo * hour).toISOString().replaceAll(/[-:]|\.\d+/g, '');

describe('the evidence for a backup @slow', function () {
  this.timeout(120_000);
  let etcd: RunningEtcd;
  let folder: string;

  beforeEach(async () => {
    folder = temporaryFolder();
    etcd = await startEtcd();
  });
  afterEach(() => etcd.stop());

  const save = (name: string) => etcd.etcdctl(['snapshot', 'save', join(folder, name)]);

  /** @param keyName Encrypts the value. */
  async function put(key: string, object: object, keyName?: string): Promise<void> {
    const plain = bytesFromText(JSON.stringify(object));
    const text = keyName && configurationWith([providerWith('aescbc', [keyName])], ['*.*']);
    const value = text ? encryptAtRest(bytesFromText(key), plain, parseEncryptionConfiguration(text)).value : plain;
    await putTogether(etcd.endpoints[0] ?? '', [{ key, value }]);
  }

  const putSecret = (name: string, keyName?: string) =>
    put(`/registry/secrets/shop/${name}`, { apiVersion: 'v1', kind: 'Secret' }, keyName);

  async function addKubernetes(): Promise<void> {
    await put('/registry/namespaces/kube-system', { apiVersion: 'v1', kind: 'Namespace', metadata: { uid: 'ours' } });
    const lease = { apiVersion: 'coordination.k8s.io/v1', kind: 'Lease', spec: { renewTime: new Date() } };
    await put('/registry/leases/kube-system/a', lease);
  }

  /** Returns the exit code, followed by the output. `CLUSTER` names the cluster. */
  async function run(line: string): Promise<string> {
    const args = line.replace('CLUSTER', '--endpoints=ENDPOINT').replace('ENDPOINT', etcd.endpoints.join()).split(' ');
    const { code, stdout, stderr } = await runCommandLine(['snapshot', ...args], { TZ: 'UTC' }, folder);
    return `${code} ${stdout}${stderr}`.replaceAll(/\s+/g, ' ');
  }

  it('passes plaintext only while the cluster writes plaintext', async () => {
    await addKubernetes();
    await putSecret('a');
    await putSecret('b');
    await save('plain.db');
    assert.match(await run('check plain.db'), /^0 .*but its encryption keys were not checked/);
    assert.match(await run('check plain.db CLUSTER'), /^0 .*Encryption keys ✓/);
    await putSecret('b', 'one');
    const unproven = /needs: plaintext \(secrets\)\. To settle that, give .* --encryption-configuration/;
    assert.match(await run('check plain.db CLUSTER'), new RegExp(`^1 .*${unproven.source}`));
    assert.doesNotMatch(await run('check plain.db CLUSTER -o json'), /"newestGood"/);
    assert.match(await run('restore-plan plain.db --system kubeadm --cluster=ENDPOINT'), unproven);
    await etcd.etcdctl(['del', '--prefix', '/registry/secrets/']);
    assert.match(await run('check plain.db CLUSTER'), new RegExp(`^1 .*${unproven.source}`));
  });

  it('passes key names that the cluster uses, and says that nothing was decrypted', async () => {
    await addKubernetes();
    await putSecret('a');
    await putSecret('b', 'one');
    await putSecret('c', 'two');
    await put('/registry/events/shop/a', { apiVersion: 'v1', kind: 'Event' });
    await save('mixed.db');
    await etcd.etcdctl(['del', '--prefix', '/registry/events/']);
    assert.match(
      await run('check mixed.db CLUSTER --fail-on warning'),
      /^0 .*only partly checked.*No value was decrypted.*: events/,
    );
    await putSecret('b', 'two');
    assert.match(await run('check mixed.db CLUSTER'), /^1 .*needs: one \(secrets\)/);
  });

  it('compares a saved CA with an encrypted ConfigMap only with the keys', async () => {
    await addKubernetes();
    const data = { 'ca.crt': '-----BEGIN CERTIFICATE-----' };
    await put(
      '/registry/configmaps/kube-system/kube-root-ca.crt',
      { apiVersion: 'v1', kind: 'ConfigMap', data },
      'one',
    );
    await save('a.db');
    await mkdir(join(folder, 'pki'));
    const { server } = makeCertificates();
    for (const [name, content] of Object.entries({
      'ca.crt': server.certificate,
      'ca.key': server.key,
      'sa.key': server.key,
    })) {
      await writeFile(join(folder, 'pki', name), content);
    }
    await writeFile(join(folder, 'keys.json'), configurationWith([providerWith('aescbc', ['one'])], ['configmaps']));
    assert.match(await run('check a.db --pki pki'), /^1 .*requested check did not run.*also give the EncryptionConf/);
    assert.match(
      await run('check a.db --pki pki --encryption-configuration keys.json'),
      /^1 .*not that of this backup/,
    );
  });

  it('calls a backup without Kubernetes recent only by its name, or if the cluster has not changed', async () => {
    await put('/app/a', { a: 1 });
    await save('old.db');
    const longAgo = new Date(Date.now() - 40 * 24 * hour);
    await utimes(join(folder, 'old.db'), longAgo, longAgo);
    assert.match(await run('check old.db CLUSTER'), /^1 .*too old/);
    const checkCopy = async (name: string, options = 'CLUSTER') => {
      await copyFile(join(folder, 'old.db'), join(folder, name));
      return run(`check ${name} ${options}`);
    };
    assert.match(
      await checkCopy('copy.db'),
      /^0 .*✓ The newest backup is recent and intact copy.db\. .*exactly the keys/,
    );
    await put('/app/a', { a: 2 });
    const unknown = /^1 .*its age is unknown.*time in UTC in their names/;
    assert.match(await checkCopy('copy.db'), unknown);
    assert.match(await checkCopy('copy.db', '--max-age=1h'), unknown);
    assert.match(await checkCopy(`etcd-${timeInName(1)}.db`), /^0 .*recent and intact/);
    assert.match(await checkCopy(`etcd-${timeInName(0).slice(0, 8)}.db`), /^0 .*recent and intact/);
    assert.match(await checkCopy(`etcd-${timeInName(30)}.db`), /^1 .*too old/);
    assert.match(await checkCopy(`etcd-${timeInName(-100)}.db`), unknown);
    assert.match(await checkCopy(`etcd-${timeInName(5).slice(0, -1)}.db`, '--max-age=2h'), unknown);
    assert.match(await checkCopy(`etcd-${timeInName(0).slice(0, 8)}.db`, '--max-age=2h'), unknown);
  });

  it('takes the same revision with different values for no evidence', async () => {
    await put('/app/a', { a: 1 });
    await save('a.db');
    await etcd.stop();
    etcd = await startEtcd();
    await put('/app/a', { a: 2 });
    assert.match(await run('check a.db CLUSTER'), /Age \? Not checked/);
  });

  it('finds the newest of many copies by their names', async () => {
    await addKubernetes();
    await save('a.db');
    await mkdir(join(folder, 'all'));
    for (let hoursAgo = 0; hoursAgo < 10; hoursAgo++) {
      await link(join(folder, 'a.db'), join(folder, 'all', `etcd-${timeInName(hoursAgo).slice(0, -1)}.db`));
    }
    const later = new Date(Date.now() + hour);
    await utimes(join(folder, 'a.db'), later, later);
    assert.match(await run('check all'), /^0 .*is intact/);
  });

  it('gives no advice about Kubernetes without Kubernetes', async () => {
    await put('/app/a', { a: 1 });
    await save('a.db');
    for (const line of [
      'save b.db CLUSTER',
      'check a.db',
      'check a.db CLUSTER',
      'status a.db',
      'rebuild --from a.db',
      'restore-plan a.db --system systemd',
      'schedule systemd CLUSTER',
      'schedule cron CLUSTER',
    ]) {
      assert.doesNotMatch(await run(line), /^2 |kube|Secret|API server|k3s|EncryptionConf|Encryption keys [✓?]/i);
    }
  });
});
