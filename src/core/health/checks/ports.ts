/** Checks of what the peers of a member and other clients depend on. They are omitted if nothing answers from here. */

import type { CheckStatus } from '../healthReport';
import { type Check, findingOf, grade, gravestStatus } from './checkTools';

const day = 24 * 60 * 60 * 1000;

export const peerCertificates: Check<'peerCertificates'> = ({ members, takenAt }, { certificateExpiry: threshold }) => {
  const findings = members.flatMap(member => {
    const { peerCertificate: certificate } = member;
    if (!certificate) {
      return [];
    }
    const value = (certificate.validTo - takenAt) / day;
    const status = gravestStatus([grade(value, threshold), certificate.hasHost ? 'ok' : 'warning']);
    const details = [member.peerUrls[0] ?? '', ...certificate.names.slice(0, 5)];
    return [findingOf(member, { status, value, ...(!certificate.hasHost && { details }) })];
  });
  const measured = {
    worst: Math.min(...findings.map(({ value = 0 }) => value)),
    wrongHosts: findings.filter(({ details }) => details).length,
  };
  const status = gravestStatus(findings.map(finding => finding.status));
  return findings.length > 0
    ? { id: 'peerCertificates', theme: 'security', status, measured, threshold, members: findings }
    : undefined;
};

/** The default prefixes of APISIX and Patroni. */
const gatewayClients = ['/apisix/', '/service/'];

/** Kubernetes does not use the gateway, and one that is off can be intended if no known client has keys here. Those cases pass with a note. */
export const gateway: Check<'gateway'> = ({ members, kubernetes, otherPrefixes }) => {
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
  return state && { id: 'gateway', theme: 'availability', status, measured: { state, names } };
};
