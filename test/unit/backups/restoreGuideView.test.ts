import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import type { ClusterRestoreGuide } from '#capabilities/backups/restoreGuide/clusterRestoreGuide';
import { restoreGuideView } from '#capabilities/backups/restoreGuide/restoreGuideView';
import { describePlaintextNeed, readSnapshotNeeds } from '#capabilities/backups/restoreGuide/snapshotNeeds';
import { bytesFromText } from '#core/base/bytes';
import { describeSnapshot } from '#core/snapshot/openSnapshot';
import type { SnapshotDescription } from '#core/snapshot/snapshotDescription';
import { markdownOfReport } from '#report/writers/reportMarkdown';
import { MemoryReader } from '#test/support/memoryReader';
import { repositoryRoot } from '#test/support/repositoryRoot';
import { temporaryFolder } from '#test/support/temporaryFolder';

const packed = join(repositoryRoot, 'test/fixtures/kubernetes-a/snapshot.db.gz');
const voter = { id: 1n, clientUrls: [], isLearner: false };
const members = [
  { name: 'a', peerUrls: ['https://10.0.0.1:2380'], ...voter },
  { name: 'b$(reboot)', peerUrls: ['https://10.0.0.2:2380'], ...voter },
];

describe('a restore plan in words', () => {
  let description: SnapshotDescription;

  before(async () => {
    const directory = temporaryFolder();
    const path = join(directory, 'snapshot.db');
    await writeFile(path, gunzipSync(readFileSync(packed)));
    description = await describeSnapshot(path);
  });

  const textOf = (changes: Partial<ClusterRestoreGuide> = {}) => {
    const plan: ClusterRestoreGuide = {
      system: 'kubeadm',
      dataDirectory: '/var/lib/etcd',
      folder: '/backups',
      fileName: 'snapshot.db',
      description,
      hasKubernetes: true,
      madeAt: 0,
      sources: ['/backups/snapshot.db'],
      isPlainFile: true,
      keyNames: [],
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
    assert.match(textOf({ fault: 'The digest is wrong.' }), /✕ The backup is not usable.*The digest is wrong/s);
  });

  it('never takes a loopback address for that of a machine', () => {
    const local = [{ name: 'default', peerUrls: ['http://localhost:2380'], ...voter }];
    const cluster = { name: 'production', revision: 2460n, hasQuorum: false, isOther: false, members: local };
    assert.match(textOf({ cluster }), /in place of NODE_ADDRESS.*repair --ssh NODE_ADDRESS /s);
    assert.doesNotMatch(textOf({ cluster, system: 'talos' }), /--nodes=(?!NODE_ADDRESS)/);
  });

  it('says in its headline that a snapshot is not of k3s', () => {
    assert.match(textOf({ system: 'k3s', lacksBootstrapData: true }), /✕ This is no snapshot of k3s/);
  });

  it('has a command for each member, which raises the revision above all that clients have seen', () => {
    const text = textOf({
      cluster: { name: 'production', revision: 2460n, hasQuorum: false, isOther: false, members },
    });
    assert.match(text, /--name=a[\s\S]*--name='b\$\(reboot\)'/);
    assert.match(text, /--bump-revision=1000001000/);
    assert.match(text, /--initial-cluster='a=https:\/\/10\.0\.0\.1:2380,b\$\(reboot\)=https:\/\/10\.0\.0\.2:2380'/);
  });

  it('names the identity provider for plaintext Secrets, and for no other plaintext', async () => {
    const textWith = async (key: string) => {
      const reader = new MemoryReader();
      reader.put([key, bytesFromText('{}')]);
      return textOf({ plaintextNeed: describePlaintextNeed(await readSnapshotNeeds(reader, undefined)) });
    };
    assert.match(await textWith('/registry/secrets/shop/a'), /need the identity provider/);
    assert.doesNotMatch(await textWith('/registry/configmaps/shop/a'), /identity provider/);
  });

  it('warns of a snapshot of a different cluster, before anything else', () => {
    const cluster = { name: 'production', revision: 2460n, hasQuorum: true, isOther: true, members };
    assert.match(textOf({ cluster }), /✕ The snapshot is of a different Kubernetes cluster than 'production'/);
  });

  it('restores into the directory that the members read, and says how to see that they do', () => {
    const text = textOf({ system: 'systemd', dataDirectory: '/var/lib/etcd/default' });
    assert.match(text, /data=\/var\/lib\/etcd\/default/);
    assert.match(text, /"\$revision" -ge 1000001460/);
  });

  it('takes no further member from the name of another one', () => {
    const names = [{ name: 'm2=https://evil.example:2380,m3', peerUrls: ['https://10.0.0.1:2380'], ...voter }];
    const cluster = { name: 'production', revision: 0n, hasQuorum: false, isOther: false, members: names };
    assert.match(textOf({ cluster }), /--initial-cluster=member-1=https:\/\/10\.0\.0\.1:2380 /);
  });

  it('first writes a new file if the restore could not use this one, or would not raise its revision', () => {
    const rebuilds = /snapshot rebuild \S+ --from \/backups\/snapshot\.db --bump-revision=1000000000/;
    assert.doesNotMatch(textOf(), rebuilds);
    for (const change of [
      { isPlainFile: false },
      { description: { ...description, downgradeTarget: '3.5.0' } },
      { description: { ...description, digest: 'absent' } },
      { system: 'k3s' },
      { system: 'talos' },
    ] as const) {
      assert.match(textOf(change), rebuilds);
    }
  });

  it('names the release and the keys that the file requires, and checks them before anything stops', () => {
    assert.match(textOf({ keyNames: undefined }), /encryption keys are unknown/);
    const newer = { ...description, storageVersion: '3.7.0' };
    const cluster = { name: 'production', revision: 0n, hasQuorum: true, isOther: false, members, release: '3.6' };
    assert.match(
      textOf({ description: newer, cluster }),
      /✕ The snapshot is from etcd 3\.7, but the cluster runs 3\.6/,
    );
    assert.match(
      textOf({ missingKeys: ['key1'] }),
      /✕ The EncryptionConfiguration cannot decrypt the snapshot: it lacks key1/,
    );
    assert.match(
      textOf({ description: newer, keyNames: ['key1'] }),
      /sa\.key.* -ge 7 .*lacks the key key1.*snapshot restore.*Stop every member/s,
    );
  });

  it('mentions no encryption keys for a cluster without Kubernetes', () => {
    for (const keyNames of [[], undefined]) {
      assert.doesNotMatch(textOf({ system: 'systemd', hasKubernetes: false, keyNames }), /encryption/i);
    }
  });

  it('restores a learner if all voting members are gone', () => {
    const withLearner = { ...description, members: members.map(each => ({ ...each, isLearner: each.name === 'a' })) };
    assert.match(textOf({ description: withLearner }), /Not restored: a\./);
    assert.match(textOf({ description: withLearner, gone: ['b$(reboot)'] }), /--name=a /);
  });

  it('follows the procedures of other distributions, and says that it was not run there', () => {
    for (const [system, expected] of [
      [
        'k3s',
        /Remove server from .config.*\/bootstrap\/.*systemctl stop.*restore-path="\$work\/snapshot\.db" --etcd-s3=false &&/s,
      ],
      ['rke2', /systemctl stop rke2-server &&\n.*rke2-killall\.sh" &&/],
      ['openshift', /static_kuberesources.*cluster-restore\.sh "\$work"/s],
      [
        'talos',
        /What You Lose.*all of \/var on each.*echo ETCD.*copy \/var\/lib\/etcd.*deletes all of \/var.*reset --graceful=false/s,
      ],
    ] as const) {
      assert.match(textOf({ system }), expected);
      assert.match(textOf({ system }), /not run on that system/);
    }
  });
});
