/** Checks of what the peers of a member and other clients depend on. They are omitted if nothing answers from here. */

import type { CheckStatus, Evaluation } from '../../checkResult';
import { grade, worstOfStatuses } from '../../gradeStatus';
import type { GatewayState } from '../../healthFacts';
import { findingOf } from './checkTools';
import { defineCheck } from './defineCheck';
import { defineKeyCheck, type KeyResult, passedIfSeen } from './defineKeyCheck';

const day = 24 * 60 * 60 * 1000;

/** Days until the first one expires, and how many lack the host of their peer URL. */
interface PeerCertificatesMeasures {
  readonly worst: number;
  readonly wrongHosts: number;
}

export const peerCertificates = defineCheck({
  id: 'peerCertificates',
  theme: 'security',
  area: 'operation',
  appliesTo: ['etcd'],
  provesHealth: false,
  threatensService: false,
  isLasting: true,
  evaluate: ({ members, takenAt }, { certificateExpiry: threshold }): Evaluation<PeerCertificatesMeasures> => {
    const findings = members.flatMap(member => {
      const { peerCertificate: certificate } = member;
      if (!certificate) {
        return [];
      }
      const value = (certificate.validTo - takenAt) / day;
      const status = worstOfStatuses([grade(value, threshold), certificate.hasHost ? 'ok' : 'warning']);
      const details = [member.peerUrls[0] ?? '', ...certificate.names.slice(0, 5)];
      return [findingOf(member, { status, value, ...(!certificate.hasHost && { details }) })];
    });
    const measured = {
      worst: Math.min(...findings.map(({ value = 0 }) => value)),
      wrongHosts: findings.filter(({ details }) => details).length,
    };
    const status = worstOfStatuses(findings.map(finding => finding.status));
    return findings.length > 0 ? { status, measured, threshold, members: findings } : undefined;
  },
});

/** The default prefixes of APISIX and Patroni. */
const gatewayClients = ['/apisix/', '/service/'];

/** The worst state, and the members that have it. */
interface GatewayMeasures {
  readonly state: GatewayState;
  readonly names: readonly string[];
}

/**
 * Kubernetes does not use the gateway, and one that is off can be intended if no known client has keys here. Those
 * cases pass with a note.
 */
export const gateway = defineKeyCheck({
  id: 'gateway',
  theme: 'availability',
  area: 'operation',
  appliesTo: ['etcd'],
  provesHealth: false,
  threatensService: false,
  isLasting: false,
  endsFinding: () => false,
  evaluate: ({ members, kubernetes, otherPrefixes }): KeyResult<GatewayMeasures> | undefined => {
    const state = (['fails', 'off', 'refusesCommonName', 'silent', 'works'] as const).find(each =>
      members.some(member => member.gateway === each),
    );
    const names = members.filter(member => member.gateway === state).map(({ name }) => name);
    const isNeeded =
      members.some(member => member.gateway === 'works') ||
      otherPrefixes?.value?.some(({ resource }) => gatewayClients.includes(resource));
    let status: CheckStatus = 'ok';
    if ((state === 'fails' || (state === 'off' && isNeeded)) && !kubernetes?.value) {
      status = 'warning';
    } else if (state === 'silent') {
      status = 'unknown';
    }
    // Only the keys show whether a client needs a gateway that is off.
    const isSeen = state !== 'off' || otherPrefixes?.value !== undefined;
    return state && { ...passedIfSeen(status, isSeen), measured: { state, names } };
  },
});
