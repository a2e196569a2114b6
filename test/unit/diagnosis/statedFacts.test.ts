/** A diagnosis uses what its input states, and claims nothing about what it has not read. */

import assert from 'node:assert/strict';
import { diagnoseCapability } from '#capabilities/diagnosis/index';
import { authorityShape, clientShape, issueCertificate, type Purpose } from '#test/support/etcd/issueCertificate';
import { diagnoseTexts, filesOfCase, printDiagnosis, type Texts } from '#test/support/troubleCases';

const reportOf = async (texts: Texts) => printDiagnosis(await diagnoseTexts(texts));
const json = (level: string, msg: string, fields: object = {}) =>
  JSON.stringify({ level, ts: '2026-12-26T12:00:00Z', caller: 'etcdmain/etcd.go:1', msg, ...fields });

describe('the facts in the input of a diagnosis', () => {
  it('name the intermediate CA that forbids clients', async () => {
    const root = issueCertificate({ ...authorityShape, commonName: 'root' });
    const causesWith = async (purposes: readonly Purpose[] | undefined) => {
      const middle = issueCertificate({ ...authorityShape, commonName: 'Web CA', purposes }, root);
      const chain = issueCertificate(clientShape, middle).certificate + middle.certificate;
      const { causes } = await diagnoseTexts({ 'shop.pem': chain, 'ca.crt': root.certificate });
      return causes.map(({ id, subject }) => `${id} ${subject}`);
    };
    assert.deepEqual(await causesWith(['serverAuth']), ['cert-issuer-usage Web CA']);
    for (const purposes of [undefined, ['any'], ['serverAuth', 'clientAuth']] as const) {
      assert.deepEqual(await causesWith(purposes), []);
    }
  });

  it('show a minor release that was skipped', async () => {
    const reportFor = (stored: string) =>
      reportOf({
        'etcd.log': [
          json('info', 'starting an etcd server', { 'etcd-version': '3.7.1', name: 'alpha' }),
          json('info', 'set cluster version from store', { 'cluster-version': stored }),
          'panic: something that no rule knows',
        ].join('\n'),
      });
    assert.match(
      await reportFor('3.5'),
      /✕ Probably: alpha cannot start: etcd 3\.7\.1 runs on the data of etcd 3\.5.*Go back to etcd 3\.5\. Then upgrade all members to etcd 3\.6 /s,
    );
    assert.match(await reportFor('3.6'), /✕ alpha ends with an error that etcdscope does not recognize/);
  });

  it('lead to advice about Kubernetes only if they show Kubernetes', async () => {
    const stopped = [
      json('info', 'ready to serve client requests'),
      json('info', 'received signal; shutting down'),
    ].join('\n');
    const unresolved = 'Error: dial tcp: lookup etcd.example: no such host';
    const advice = /kube|containerd|\bPods?\b/i;
    assert.doesNotMatch(await reportOf({ 'etcd.log': stopped }), advice);
    assert.doesNotMatch(await reportOf({ paste: `$ etcdctl get a\n${unresolved}` }), advice);
    assert.match(await reportOf({ 'pods/kube-system_etcd-cp-1_0a/etcd/0.log': stopped }), /Under a kubelet/);
    assert.match(
      await reportOf({ paste: `$ etcdctl get a\n${unresolved.replace('example', 'shop.svc.cluster.local')}` }),
      /In Kubernetes/,
    );
  });

  const repeat = (count: number, line: (index: number) => string) =>
    Array.from({ length: count }, (_, index) => line(index)).join('\n');
  const beyondLimits: Readonly<Record<string, string>> = {
    lines: repeat(30_001, () => 'some output'),
    hosts: repeat(
      17,
      index => `Dec 26 12:00:00 host${index} etcd[1]: ${json('info', 'ready to serve client requests')}`,
    ),
    settings: repeat(301, () => 'ETCD_MAX_WALS=5'),
    rows: repeat(201, index => `/dev/sd${index} 100 10 90 10% /mnt/${index}`),
    certificates: issueCertificate({ ...authorityShape, commonName: 'root' }).certificate.repeat(21),
  };
  for (const [name, text] of Object.entries(beyondLimits)) {
    it(`are not called faultless if there are too many ${name}`, async () => {
      const diagnosis = await diagnoseTexts({ ...(await filesOfCase('case-31')), 'more.txt': text });
      const { level, sentence } = diagnoseCapability.report(diagnosis).verdict;
      assert.deepEqual(
        [level, sentence],
        ['warning', 'Only a part of the input was read, so a fault can have been missed'],
      );
    });
  }
});
