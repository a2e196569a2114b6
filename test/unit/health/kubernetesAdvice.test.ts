import assert from 'node:assert/strict';
import { checkViews } from '#capabilities/health/checks/healthView';
import { clusterView } from '#capabilities/health/members/dashboardView';
import { findCheck } from '#core/health/checkTraits';
import { knownFact } from '#core/health/fact';
import type { CheckId } from '#core/health/healthReport';
import { defaultThresholds } from '#core/health/thresholds';
import { healthFacts } from '#test/support/healthFacts';
import { findKubernetesWords } from '#test/support/kubernetesWords';
import { wording } from './reportText';
import { checkIds, sampleCheck, sampleResult } from './samples';

const statuses = ['ok', 'warning', 'critical', 'unknown'] as const;

/** The others have no result without Kubernetes objects, or are only about kine. */

const checksOfEtcd = checkIds.filter(id => {
  const { theme, appliesTo } = findCheck(id);
  return theme !== 'kubernetes' && appliesTo.includes('etcd') && !['secretsEncryption', 'publishedKeys'].includes(id);
});

/** Returns what a check says about Kubernetes. */
function readAdvice(id: CheckId, status: (typeof statuses)[number], storedKubernetes: boolean | undefined): string {
  const result = { ...sampleResult([sampleCheck(id, status)]), storedKubernetes };
  return findKubernetesWords(checkViews(result, wording)).join('\n');
}

describe('advice about Kubernetes in the health checks', () => {
  it('is in no text of any status on a cluster without Kubernetes', () => {
    const faults = checksOfEtcd.flatMap(id => {
      const texts = new Set(statuses.map(status => readAdvice(id, status, false)).filter(Boolean));
      return texts.size > 0 ? [`${id}: ${[...texts].join('\n')}`] : [];
    });
    assert.ok(faults.length === 0, `${faults.length} of ${checksOfEtcd.length} checks:\n${faults.join('\n')}`);
  });

  const adviceByCheck: { readonly [Id in CheckId]?: RegExp } = {
    authentication: /etcd of a Kubernetes cluster controls the cluster/,
    certificateExpiry: /With kubeadm/,
    clientCertificate: /With kubeadm/,
    compaction: /API server compacts every five minutes/,
    largeObjects: /In Kubernetes, these are usually ConfigMaps/,
    livez: /kubelet/,
    peerCertificates: /With kubeadm, `kubeadm certs renew etcd-peer`/,
    quorum: /In Kubernetes, running pods keep running/,
    unstartedMembers: /kubeadm, k3s and RKE2/,
    unusedEndpoints: /`--etcd-servers` of the API servers/,
    versionSupported: /If etcd is part of a Kubernetes distribution/,
  };
  for (const hasKubernetes of [true, undefined]) {
    it(`remains if ${hasKubernetes ? 'there is Kubernetes' : 'the keys could not be read'}`, () => {
      const lacking = Object.entries(adviceByCheck).flatMap(([id, advice]) =>
        advice.test(readAdvice(id as CheckId, 'critical', hasKubernetes)) ? [] : [id],
      );
      assert.deepEqual(lacking, []);
    });
  }

  it('is not in the headline of Members about an expired certificate', () => {
    const facts = healthFacts();
    const context = { ...wording, now: facts.takenAt, thresholds: defaultThresholds };
    const expired = { subject: 'etcd', issuer: 'ca', validFrom: 0, validTo: facts.takenAt - 1000, names: [] };
    const members = facts.members.map(member => ({ ...member, certificate: knownFact(expired) }));
    for (const changes of [{ members }, { clientCertificate: expired }]) {
      const view = clusterView({ ...facts, ...changes }, {}, context);
      assert.match(view.quorum?.sentence ?? '', /expired/);
      assert.deepEqual(findKubernetesWords(view), []);
    }
  });
});
