import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import {
  type ClusterRestoreGuide,
  restoreGuideView,
} from '../../../src/capabilities/backups/restoreGuide/restoreGuideView';
import { describeSnapshot, type SnapshotDescription } from '../../../src/core/snapshot';
import { markdownOfReport } from '../../../src/report/writers/reportMarkdown';
import { repositoryRoot } from '../../support/repositoryRoot';

const packed = join(repositoryRoot, 'test/fixtures/kubernetes-a/snapshot.db.gz');
const members = [
  { name: 'a', peerUrls: ['https://10.0.0.1:2380'] },
  { name: 'b$(reboot)', peerUrls: ['https://10.0.0.2:2380'] },
];

describe('a restore plan in words', () => {
  let description: SnapshotDescription;

  before(async () => {
    const directory = await mkdtemp(join(tmpdir(), 'etcdscope-plan-'));
    const path = join(directory, 'snapshot.db');
    await writeFile(path, gunzipSync(readFileSync(packed)));
    description = await describeSnapshot(path);
    await rm(directory, { recursive: true });
  });

  const textOf = (changes: Partial<ClusterRestoreGuide> = {}) => {
    const plan: ClusterRestoreGuide = {
      system: 'kubeadm',
      dataDirectory: '/var/lib/etcd',
      folder: '/backups',
      fileName: 'snapshot.db',
      description,
      hasKubernetes: true,
      token: 'restore-1',
      ...changes,
    };
    return markdownOfReport(restoreGuideView(plan, 'snapshot.db')).replaceAll(/\\(?!\n|'')/g, '');
  };

  it('asks first whether a restore is needed at all', () => {
    assert.match(textOf(), /• Restore only if a majority of the members is lost for good/);
    assert.match(textOf({ hasKubernetes: false }), /▲ No Kubernetes cluster was found in this snapshot/);
    const cluster = { name: 'production', revision: 2460n, hasQuorum: true, isOther: false, members };
    assert.match(textOf({ cluster }), /▲ 'production' still works: it probably needs no restore/);
    assert.match(textOf({ cluster }), /The 1,000 revisions that production has written since/);
    assert.match(textOf({ description: { ...description, digest: 'wrong' } }), /✕ The snapshot is corrupted/);
  });

  it('has a command for each member, which raises the revision above all that clients have seen', () => {
    const text = textOf({
      cluster: { name: 'production', revision: 2460n, hasQuorum: false, isOther: false, members },
    });
    assert.match(text, /--name=a[\s\S]*--name='b\$\(reboot\)'/);
    assert.match(text, /--bump-revision=1000001000/);
    assert.match(text, /--initial-cluster='a=https:\/\/10\.0\.0\.1:2380,b\$\(reboot\)=https:\/\/10\.0\.0\.2:2380'/);
  });

  it('warns of a snapshot of a different cluster, before anything else', () => {
    const cluster = { name: 'production', revision: 2460n, hasQuorum: true, isOther: true, members };
    assert.match(textOf({ cluster }), /✕ The snapshot is of a different Kubernetes cluster than 'production'/);
  });

  it('restores into the directory that the members read, and says how to see that they do', () => {
    const text = textOf({ system: 'systemd', dataDirectory: '/var/lib/etcd/default' });
    assert.match(text, /--data-dir=\/var\/lib\/etcd\/default/);
    assert.match(text, /Each member must report a revision of at least 1000001460/);
  });

  it('takes no further member from the name of another one', () => {
    const names = [{ name: 'm2=https://evil.example:2380,m3', peerUrls: ['https://10.0.0.1:2380'] }];
    const cluster = { name: 'production', revision: 0n, hasQuorum: false, isOther: false, members: names };
    assert.match(textOf({ cluster }), /--initial-cluster=member-1=https:\/\/10\.0\.0\.1:2380 /);
  });

  it('unpacks a compressed snapshot first', () => {
    assert.match(
      textOf({ compression: 'gzip', fileName: 'snapshot.db.gz' }),
      /1\\?\. Unpack the snapshot[\s\S]*gunzip -c \/backups\/snapshot\.db\.gz > \/backups\/snapshot\.db\n[\s\S]*restore \.\/snapshot\.db /,
    );
    const zipped = { compression: 'zip', fileName: 'on-demand-node1.zip' } as const;
    assert.match(textOf(zipped), /unzip -p \/backups\/on-demand-node1\.zip > \/backups\/on-demand-node1\.db\n/);
    const member = { compression: 'tar', fileName: 'member.tgz', isOfMember: true } as const;
    assert.match(textOf(member), /tar -xOf \/backups\/member\.tgz --wildcards '\*snap\/db' > \/backups\/member\.db\n/);
    assert.doesNotMatch(textOf({ ...zipped, system: 'k3s' }), /unzip/, 'k3s restores the zip files that it writes');
  });

  it('passes the token of the cluster to k3s and RKE2, which new machines lack, and reads no file from S3', () => {
    for (const system of ['k3s', 'rke2'] as const) {
      const text = textOf({ system });
      assert.match(text, /--token="\$\(cat \.\/snapshot\.db\.token\)"/);
      assert.match(text, /--etcd-s3=false/);
    }
  });

  it('knows every system', () => {
    for (const system of ['systemd', 'kubeadm', 'k3s', 'rke2', 'openshift', 'talos'] as const) {
      assert.match(textOf({ system }), /## 1\\?\. [\s\S]*## 3\\?\. /, system);
    }
  });
});
