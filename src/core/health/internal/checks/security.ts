/** Checks of authentication, encryption in transit, and certificate expiry. */

import { isLoopbackUrl, isUnencrypted } from '../../../base/localAddresses';
import { parseRoute } from '../../../base/routeName';
import type { Evaluation } from '../../checkResult';
import { knownFact, notAskedFact } from '../../fact';
import { grade } from '../../gradeStatus';
import type { ClockOffset, MemberFacts } from '../../healthFacts';
import { findingOf, reported, type WorstMeasure, worstOfMembers } from './checkTools';
import { defineCheck } from './defineCheck';

const day = 24 * 60 * 60 * 1000;

/** Days until the server's certificate expires; negative after it has expired. Members without TLS have none. */
export const certificateExpiry = defineCheck({
  id: 'certificateExpiry',
  theme: 'security',
  // An expired certificate stops the cluster.
  area: 'operation',
  appliesTo: ['etcd'],
  provesHealth: true,
  threatensService: ({ worst }: WorstMeasure) => worst < 0,
  isLasting: true,
  evaluate: ({ members, takenAt }, thresholds): Evaluation<WorstMeasure> =>
    worstOfMembers(thresholds.certificateExpiry, members, ({ certificate, status }) => {
      // If the certificate has already expired, no other request succeeded.
      const expired = status.problem?.code === 'tls.expired' ? status.problem : certificate?.problem;
      const validTo = certificate?.value?.validTo ?? Date.parse(String(expired?.facts.validTo ?? ''));
      if (Number.isFinite(validTo)) {
        return knownFact({ value: (validTo - takenAt) / day });
      }
      return certificate?.problem && { problem: certificate.problem };
    }),
});

/** Days until the connection's own certificate expires; negative after it has expired. */
interface ClientCertificateMeasures {
  readonly days: number;
}

/** Days until the client certificate of this connection expires, with the same limits as for server certificates. */
export const clientCertificate = defineCheck({
  id: 'clientCertificate',
  theme: 'security',
  area: 'operation',
  appliesTo: ['etcd'],
  provesHealth: false,
  threatensService: false,
  isLasting: true,
  evaluate: ({ clientCertificate: own, takenAt }, thresholds): Evaluation<ClientCertificateMeasures> => {
    if (!own) {
      return undefined;
    }
    const threshold = thresholds.certificateExpiry;
    const days = (own.validTo - takenAt) / day;
    return { status: grade(days, threshold), measured: { days }, threshold };
  },
});

/** The minimum and maximum possible difference between two clocks, in milliseconds. */
interface ClockSkewMeasures {
  readonly least: number;
  readonly max: number;
}

/**
 * The difference between the two clocks that are furthest apart. Each clock is known only within two bounds, so the
 * check uses the difference that is certain.
 */
export const clockSkew = defineCheck({
  id: 'clockSkew',
  theme: 'consensus',
  area: 'operation',
  appliesTo: ['etcd'],
  provesHealth: false,
  threatensService: false,
  isLasting: true,
  evaluate: ({ members }, thresholds): Evaluation<ClockSkewMeasures> => {
    const threshold = thresholds.clockSkew;
    const clocks = members.flatMap(({ clock }) => clock.value ?? []);
    if (members.length < 2) {
      return undefined;
    }
    if (clocks.length < 2) {
      const problem =
        members.find(({ endpoint, clock }) => endpoint && clock.problem)?.clock.problem ??
        notAskedFact('nothingToCompare').problem;
      return { status: 'unknown', threshold, problem: reported(problem) };
    }
    const { least, max } = skewOf(clocks);
    return {
      status: grade(least, threshold),
      measured: { least, max },
      threshold,
      members: members.map(member => {
        const { value, problem } = member.clock;
        return value
          ? findingOf(member, { status: 'ok', value: (value.lowest + value.highest) / 2 })
          : findingOf(member, { status: 'unknown', problem });
      }),
    };
  },
});

function skewOf(clocks: readonly ClockOffset[]): { readonly least: number; readonly max: number } {
  const lowest = clocks.map(clock => clock.lowest);
  const highest = clocks.map(clock => clock.highest);
  return {
    least: Math.max(0, Math.max(...lowest) - Math.min(...highest)),
    max: Math.max(...highest) - Math.min(...lowest),
  };
}

interface AuthenticationMeasures {
  readonly isEnabled: boolean;
  readonly acceptsNoCertificate: boolean;
}

/** Disabled authentication is not a problem if the members accept only clients with a certificate. */
export const authentication = defineCheck({
  id: 'authentication',
  theme: 'security',
  area: 'security',
  isAboutExposure: true,
  appliesTo: ['etcd'],
  provesHealth: false,
  threatensService: false,
  isLasting: true,
  evaluate: (facts): Evaluation<AuthenticationMeasures> => {
    const { value, problem } = facts.authentication;
    if (!value) {
      return { status: 'unknown', problem: reported(problem) };
    }
    const reached = facts.members.filter(({ endpoint }) => endpoint !== undefined);
    const doors = reached.map(member => isOpen(member));
    const acceptsNoCertificate = doors.includes(true);
    const measured = { isEnabled: value.isEnabled, acceptsNoCertificate };
    if (value.isEnabled) {
      return { measured, status: 'ok' };
    }
    if (acceptsNoCertificate) {
      return { measured, status: reached.every(isLocal) ? 'warning' : 'critical' };
    }
    const unanswered = reached.find(({ acceptsNoCertificate: fact }) => fact?.problem)?.acceptsNoCertificate?.problem;
    return doors.includes(undefined)
      ? { measured, status: 'unknown', ...(unanswered && { problem: reported(unanswered) }) }
      : { measured, status: 'ok' };
  },
});

/**
 * Returns true if the member accepts clients without a certificate, as it always does without TLS. Undefined if that
 * could not be determined.
 */
function isOpen({ endpoint, acceptsNoCertificate }: MemberFacts): boolean | undefined {
  return endpoint?.startsWith('http:') ? true : acceptsNoCertificate?.value;
}

function isLocal({ endpoint }: MemberFacts): boolean {
  return endpoint !== undefined && isLoopbackUrl(parseRoute(endpoint).url);
}

interface PlainHttpMeasures {
  readonly endpoints: readonly string[];
}

/** Without TLS, keys, values and tokens cross the network unencrypted. */
export const plainHttp = defineCheck({
  id: 'plainHttp',
  theme: 'security',
  area: 'security',
  isAboutExposure: true,
  appliesTo: ['etcd', 'kine'],
  provesHealth: false,
  threatensService: false,
  isLasting: true,
  evaluate: ({ members, configuredEndpoints, hasCredentials }): Evaluation<PlainHttpMeasures> => {
    const configured = configuredEndpoints.map(route => parseRoute(route).url);
    const used = [...configured, ...members.flatMap(({ clientUrls, peerUrls }) => [...clientUrls, ...peerUrls])];
    const endpoints = [...new Set(used.filter(isUnencrypted))].sort().slice(0, maxEndpoints);
    const isExposed = configured.some(isUnencrypted);
    const severity = hasCredentials && isExposed ? 'critical' : 'warning';
    return { status: endpoints.length === 0 ? 'ok' : severity, measured: { endpoints } };
  },
});

const maxEndpoints = 20;

interface PublishedKeysMeasures {
  readonly names: readonly string[];
}

/** The keys of the connection's EncryptionConfiguration that are examples from the documentation of Kubernetes. */
export const publishedKeys = defineCheck({
  id: 'publishedKeys',
  theme: 'security',
  area: 'security',
  isAboutExposure: true,
  appliesTo: ['etcd', 'kine'],
  provesHealth: false,
  threatensService: false,
  isLasting: false,
  evaluate: ({ publishedKeys: found }): Evaluation<PublishedKeysMeasures> => {
    if (found?.problem) {
      return { status: 'unknown', problem: reported(found.problem) };
    }
    return found && { status: found.value.length > 0 ? 'warning' : 'ok', measured: { names: found.value } };
  },
});
