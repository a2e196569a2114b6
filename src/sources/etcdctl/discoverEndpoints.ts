/**
 * Finds the members of a domain in its SRV records (etcd-io/etcd, client/pkg/srv/srv.go). Anyone on the path to the
 * name server can forge these records, so a certificate for their target proves only that the target is the one that
 * the forger has chosen (RFC 6125, 1.8).
 */

import type { SrvRecord } from 'node:dns';
import { Resolver } from 'node:dns/promises';
import * as l10n from '@vscode/l10n';
import { onAbort } from '#core/base/abortSignals';
import { throwIfAborted } from '#core/base/errors';
import { shortened } from '#report/messageText';
import { type GivenSetting, SettingError } from './givenSettings';

export interface Discovery {
  readonly domain: GivenSetting;
  readonly serviceName: string | undefined;
  /** The setting that rules out members without TLS, if any. */
  readonly tlsSetting: GivenSetting | undefined;
  readonly sendsPassword: boolean;
  /** True if the CA of the cluster is enough to vouch for a target outside the domain. It never is for a password. */
  readonly trustsAnyTarget: boolean;
  /** True if the user has chosen the name that is verified. */
  readonly hasServerName: boolean;
  readonly signal: AbortSignal | undefined;
}

/** etcd recommends at most seven members. */
const maxTargets = 16;
const maxMilliseconds = 5000;
/** The time after which a question is sent again. */
const retryMilliseconds = 1000;

const hostName = /^(?=.{1,253}$)[\w-]+(\.[\w-]+)*$/;

/**
 * Returns the endpoints with TLS, or else those without, in the order of their priority.
 * @throws SettingError if there are none, or if it is not safe to use them; EtcdscopeError `cancelled`.
 */
export async function discoverEndpoints(discovery: Discovery): Promise<readonly string[]> {
  const { origin, value } = discovery.domain;
  const domain = value.toLowerCase().replace(/\.$/, '');
  const suffix = discovery.serviceName ? `-${discovery.serviceName}` : '';
  const secureName = `_etcd-client-ssl${suffix}._tcp.${domain}`;
  const plainName = `_etcd-client${suffix}._tcp.${domain}`;
  if (!hostName.test(secureName)) {
    throw new SettingError(l10n.t('{0} must be a domain, such as example.com.', origin));
  }
  // etcdctl asks for both, but dials all endpoints with the scheme of the first one.
  const secure = await lookUpTargets(secureName, discovery.signal);
  if (secure.length > 0) {
    checkDomain(secure, domain, discovery);
    return secure.map(({ name, port }) => `https://${name}:${port}`);
  }
  const plain = await lookUpTargets(plainName, discovery.signal);
  if (plain.length === 0) {
    throw new SettingError(
      l10n.t(
        'DNS has no SRV record for {0} or {1}. Check {2}, which must be a full domain.',
        secureName,
        plainName,
        origin,
      ),
    );
  }
  const fact = l10n.t('The SRV records of {0} name only members without TLS.', domain);
  if (discovery.tlsSetting) {
    throw new SettingError(`${fact} ${l10n.t('{0} requires TLS.', discovery.tlsSetting.origin)}`);
  }
  const endpoints = plain.map(({ name, port }) => `http://${name}:${port}`);
  if (discovery.sendsPassword) {
    const danger = l10n.t('DNS can be forged, so they must not receive a password.');
    throw new SettingError(`${fact} ${danger} ${suggestEndpoints(endpoints)}`);
  }
  return endpoints;
}

/**
 * @throws SettingError unless a valid certificate of each target proves that it belongs to the domain or the cluster.
 */
function checkDomain(targets: readonly SrvRecord[], domain: string, discovery: Discovery): void {
  const foreign = targets.find(({ name }) => !`.${name}`.endsWith(`.${domain}`));
  if (!foreign || discovery.hasServerName || (discovery.trustsAnyTarget && !discovery.sendsPassword)) {
    return;
  }
  const fact = l10n.t(
    'The SRV records name {0}, which is outside {1}. DNS can be forged, so its certificate does not prove that it is a member.',
    foreign.name,
    domain,
  );
  throw new SettingError(`${fact} ${suggestEndpoints(targets.map(({ name, port }) => `https://${name}:${port}`))}`);
}

function suggestEndpoints(endpoints: readonly string[]): string {
  return l10n.t('If you know that these are the members, give them as endpoints: {0}', shortened(endpoints.join()));
}

/** Returns no targets only if DNS says that there are none: a failure must not lead to the members without TLS. */
async function lookUpTargets(name: string, signal: AbortSignal | undefined): Promise<readonly SrvRecord[]> {
  throwIfAborted(signal);
  const resolver = new Resolver({ timeout: retryMilliseconds });
  const timer = setTimeout(() => resolver.cancel(), maxMilliseconds);
  const forget = onAbort(signal, () => resolver.cancel());
  try {
    const records = await resolver.resolveSrv(name);
    // The target "." means that there is no such service (RFC 2782).
    return records
      .map(record => ({ ...record, name: record.name.toLowerCase() }))
      .filter(record => hostName.test(record.name) && record.port > 0)
      .sort((a, b) => a.priority - b.priority || b.weight - a.weight)
      .slice(0, maxTargets);
  } catch (error) {
    throwIfAborted(signal);
    const { code = '' } = error as NodeJS.ErrnoException;
    if (code === 'ENOTFOUND' || code === 'ENODATA') {
      return [];
    }
    const reason = code === 'ECANCELLED' ? 'ETIMEOUT' : code;
    throw new SettingError(l10n.t('DNS did not answer the question for {0} ({1}).', name, reason));
  } finally {
    clearTimeout(timer);
    forget();
  }
}
