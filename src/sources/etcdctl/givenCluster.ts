/**
 * Finds the cluster that etcdctl would use (etcd-io/etcd, etcdctl/ctlv3/command/global.go and
 * client/v3/internal/endpoint/endpoint.go).
 */

import * as l10n from '@vscode/l10n';
import { socketPathOf } from '#core/base/localAddresses';
import type { ConnectionConfiguration } from '#core/connections/connectionConfiguration';
import { shortened } from '#report/messageText';
import { listSpelledEndpoints, parseEndpoint, type Scheme, splitEndpoints, usesTls } from '../settings/endpointInput';
import { endpointProblemText } from '../settings/endpointProblemText';
import { discoverEndpoints } from './discoverEndpoints';
import {
  type GivenSetting,
  type GivenSettings,
  noEffectText,
  readSwitch,
  readUser,
  SettingError,
} from './givenSettings';

/** Returns the absolute form of a path; undefined if the folder that it is relative to is unknown. */
export type ResolvePath = (path: string) => string | undefined;

export interface ClusterReading {
  readonly resolvePath: ResolvePath;
  /** True if the connection can send a password, even if the settings have no user. */
  readonly sendsPassword?: boolean | undefined;
  /** The name that the certificate of each member must have. */
  readonly serverName?: string | undefined;
  readonly signal?: AbortSignal;
}

/** Where etcdctl connects without any setting. */
export const defaultEndpoint = '127.0.0.1:2379';

/** What etcdctl drops from a URL. */
const pathOfUrl = /(?<=^https?:\/\/[^/?#]*)(\/.|[?#]).*/is;

/** Returns the certificates and the user. @throws SettingError if the path of a certificate is empty. */
export function readLogin(
  given: GivenSettings,
  resolvePath: ResolvePath,
): Pick<ConnectionConfiguration, 'tls' | 'username'> {
  const [caFile, certificateFile, keyFile] = [given.cacert, given.cert, given.key].map(setting => {
    if (setting?.value === '') {
      throw createEmptyError(setting);
    }
    return setting && resolvePath(setting.value);
  });
  const tls = { ...(caFile && { caFile }), ...(certificateFile && { certificateFile }), ...(keyFile && { keyFile }) };
  const { username } = readUser(given);
  return { ...(Object.keys(tls).length > 0 && { tls }), ...(username && { username }) };
}

/** Returns the setting that asks for TLS, if there is one. @throws SettingError. */
export function findTlsSetting(given: GivenSettings): GivenSetting | undefined {
  const isRequired = readSwitch(given.insecureTransport) === false;
  return given.cacert ?? given.cert ?? given.key ?? (isRequired ? given.insecureTransport : undefined);
}

/**
 * Returns the endpoints with scheme and port, from DNS if the settings name a domain.
 * @throws SettingError; EtcdscopeError `cancelled`.
 */
export async function readEndpoints(given: GivenSettings, reading: ClusterReading): Promise<readonly string[]> {
  const { endpoints, discoverySrv } = given;
  const tlsSetting = findTlsSetting(given);
  if (discoverySrv?.value) {
    // etcdctl would use the domain, and so write to a different cluster than the one that the user has typed.
    if (endpoints?.isFlag) {
      throw new SettingError(l10n.t('Give only one of {0} and {1}.', endpoints.origin, discoverySrv.origin));
    }
    const isStrict = readSwitch(given.insecureDiscovery) === false;
    return discoverEndpoints({
      domain: discoverySrv,
      serviceName: given.discoverySrvName?.value,
      tlsSetting: isStrict ? given.insecureDiscovery : tlsSetting,
      sendsPassword: reading.sendsPassword || readUser(given).username !== undefined,
      trustsAnyTarget: given.cacert !== undefined && !isStrict,
      hasServerName: reading.serverName !== undefined,
      signal: reading.signal,
    });
  }
  // A password can contain a comma or a slash, and the other problems quote a part of the text.
  if (endpoints?.value.includes('@')) {
    throw new SettingError(endpointProblemText('credentialsInside', ''));
  }
  const texts = listEndpoints(endpoints);
  if (endpoints && texts.length === 0) {
    throw createEmptyError(endpoints);
  }
  const scheme = (tlsSetting ?? reading.serverName) !== undefined || usesTls(texts) ? 'https' : 'http';
  const urls = texts.map(text =>
    /^unixs?:/.test(text) ? readSocket(text, scheme, reading.resolvePath) : readAddress(text, scheme),
  );
  const plain = urls.find(url => url.startsWith('http:'));
  if (plain && tlsSetting && tlsSetting === given.insecureTransport) {
    throw new SettingError(l10n.t('{0} requires TLS, but {1} is unencrypted.', tlsSetting.origin, shortened(plain)));
  }
  return urls;
}

/** Returns the endpoints that were given with `http://`. */
export function readSpelledEndpoints({ endpoints }: GivenSettings): readonly string[] {
  return listSpelledEndpoints(listEndpoints(endpoints).map(text => text.replace(pathOfUrl, '')));
}

/** Returns true if no setting says whether the members use TLS. @throws SettingError. */
export function isSchemeUnknown(given: GivenSettings): boolean {
  const hasScheme = listEndpoints(given.endpoints).some(text => /^(https?|unixs?):/i.test(text));
  return !hasScheme && !given.discoverySrv?.value && !findTlsSetting(given);
}

/** Returns a sentence for each setting that is honored in general, but has no effect beside the others. */
export function describeUnused(given: GivenSettings): readonly string[] {
  const { endpoints, discoverySrv } = given;
  const notes = [...readUser(given).notes];
  if (discoverySrv?.value) {
    if (endpoints?.isFlag === false) {
      notes.push(noEffectText(endpoints.origin, l10n.t('{0} overrides it.', discoverySrv.origin)));
    }
    return notes;
  }
  for (const setting of [given.discoverySrvName, given.insecureDiscovery]) {
    if (setting) {
      notes.push(noEffectText(setting.origin, l10n.t('It requires {0}.', '--discovery-srv')));
    }
  }
  if (endpoints && listEndpoints(endpoints).some(text => !text.includes('@') && pathOfUrl.test(text))) {
    notes.push(l10n.t('The path in {0} has no effect. Only the host and the port are used.', endpoints.origin));
  }
  return notes;
}

/** etcdctl reads the list as CSV, so each endpoint can be in quotes. */
function listEndpoints(endpoints: GivenSetting | undefined): readonly string[] {
  return splitEndpoints(endpoints?.value.replaceAll('"', '') ?? defaultEndpoint);
}

function readAddress(text: string, scheme: Scheme): string {
  // Go dials this machine if the host is omitted.
  const address = text.replace(pathOfUrl, '').replace(/^(\w+:\/\/)?(?=:\d+$)/, start => `${start}127.0.0.1`);
  const result = parseEndpoint(address, scheme);
  if ('problem' in result) {
    throw new SettingError(endpointProblemText(result.problem, shortened(text)));
  }
  return result.endpoint;
}

/** Reads `unix:PATH` or `unix://PATH`. Both can be relative. */
function readSocket(text: string, scheme: Scheme, resolvePath: ResolvePath): string {
  if (scheme === 'https' || text.startsWith('unixs:')) {
    throw new SettingError(
      l10n.t('{0} requires TLS over a socket, which is not supported. Use a TCP port of the member.', shortened(text)),
    );
  }
  const path = text.replace(/^unix:(\/\/)?/, '');
  const url = `unix://${path.startsWith('/') ? path : (resolvePath(path) ?? '')}`;
  if (!socketPathOf(url)) {
    throw new SettingError(
      l10n.t('{0} is not supported. Give the absolute path of a socket, without special characters.', shortened(text)),
    );
  }
  return url;
}

function createEmptyError({ origin }: GivenSetting): SettingError {
  return new SettingError(l10n.t('{0} is empty. Check the variables in the command.', origin));
}
