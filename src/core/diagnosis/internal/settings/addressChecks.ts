/**
 * What etcd refuses in its URLs and its list of members (etcd-io/etcd, server/embed/etcd.go and `VerifyBootstrap` in
 * server/config/config.go). No name is resolved, so URLs with different names can still be the same address.
 */

import { isIP } from 'node:net';
import { groupBy } from '../../../base/collections';
import type { FoundProblem } from '../../settingProblem';
import { type MemberUrl, parseMemberUrl } from './goValues';
import {
  type Check,
  effectiveValue,
  findActive,
  isOff,
  refuse,
  refuseBoth,
  refuseWithout,
  writtenName,
} from './settingQuestions';
import type { GivenSetting, GivenSettings } from './takeSettings';

const clientListeners = ['listen-client-urls', 'listen-client-http-urls', 'listen-metrics-urls'];
const listeners = ['listen-peer-urls', ...clientListeners];
const advertised = ['initial-advertise-peer-urls', 'advertise-client-urls'];

const defaultUrls: Readonly<Record<string, string>> = {
  'listen-peer-urls': 'http://localhost:2380',
  'listen-client-urls': 'http://localhost:2379',
  'initial-advertise-peer-urls': 'http://localhost:2380',
};

/** A member has a few. All pairs of them are compared. */
const maxUrls = 50;

/** Returns undefined if the URLs are unknown, or if one is not valid. */
function listUrls(given: GivenSettings, name: string): readonly MemberUrl[] | undefined {
  const value = effectiveValue(given, name);
  const text = value === '' ? defaultUrls[name] : value;
  const urls = text?.split(',').map(parseMemberUrl) ?? [];
  const valid = urls.filter(url => url !== undefined);
  return value === undefined || valid.length < urls.length || urls.length > maxUrls ? undefined : valid;
}

const isSocket = ({ scheme }: MemberUrl) => scheme.startsWith('unix');
const isSecure = ({ scheme }: MemberUrl) => scheme === 'https' || scheme === 'unixs';
const urlText = ({ scheme, host, port }: MemberUrl) => `${scheme}://${host.includes(':') ? `[${host}]` : host}:${port}`;

/** The flag parser checks these, also beside a configuration file. */
export const urlForms: Check = given =>
  [...listeners, ...advertised, 'cors'].map(name => {
    const setting = given.values.get(name);
    const value = name === 'cors' && setting?.value === '*' ? '' : setting?.value;
    return (
      setting && Boolean(value) && value?.split(',').some(url => !parseMemberUrl(url)) && refuse('badUrl', setting)
    );
  });

export const hosts: Check = given =>
  [...listeners, ...advertised].map(name => {
    const setting = given.values.get(name);
    const urls = listUrls(given, name)?.filter(url => !isSocket(url)) ?? [];
    if (!setting || advertised.includes(name)) {
      return setting && urls.some(({ host }) => host === '') && refuse('badUrl', setting);
    }
    if (urls.some(({ port }) => Number(port) > 65_535)) {
      return refuse('badUrl', setting);
    }
    const named = urls.find(({ host }) => host !== 'localhost' && !isIP(host));
    return named && refuse('listensAtName', setting, named.host);
  });

export const advertisedClientUrls: Check = given => {
  const setting = findActive(given, 'listen-client-urls');
  // A configuration file keeps the default, and a proxy advertises nothing.
  const isRequired = given.form !== 'file' && effectiveValue(given, 'proxy', 'off') === 'off';
  const isMissing = isOff(given, 'advertise-client-urls') && !given.values.has('advertise-client-urls');
  return [
    setting && isRequired && isMissing && refuse('requires', setting, writtenName(given, 'advertise-client-urls')),
  ];
};

function isSameListener(a: MemberUrl, b: MemberUrl): boolean {
  const addresses = [a, b].map(({ host }) => (host === 'localhost' ? '127.0.0.1' : host));
  const isOverlapping = addresses[0] === addresses[1] || addresses.some(each => each === '0.0.0.0' || each === '::');
  return isOverlapping && a.port === b.port && Number(a.port) > 0;
}

export const sharedPorts: Check = given => {
  const all = listeners.flatMap(name => (listUrls(given, name) ?? []).map(url => ({ name, url })));
  const canShare = given.values.has('socket-reuse-port') && !isOff(given, 'socket-reuse-port');
  return all.map(({ name, url }, index) => {
    // etcd opens one port for client URLs that differ only in their scheme.
    const other = all
      .slice(0, index)
      .find(each => isSameListener(each.url, url) && (each.name !== name || each.url.host !== url.host));
    const [setting, otherSetting] = [name, other?.name ?? ''].map(each => given.values.get(each));
    const blamed = setting ?? otherSetting;
    return other && blamed && !canShare && refuse('portShared', blamed, url.port, otherSetting);
  });
};

function checkCertificate(given: GivenSettings, side: '' | 'peer-', names: readonly string[]): ReturnType<Check> {
  const certificate = `${side}cert-file`;
  const key = `${side}key-file`;
  const secure = given.values.get(names.find(name => listUrls(given, name)?.some(isSecure)) ?? '');
  const hasNone = [certificate, key, `${side}auto-tls`].every(name => isOff(given, name));
  // A member loads its peer certificate for its own calls, whatever its scheme.
  const isLoaded = secure !== undefined || side === 'peer-';
  const callsWithTls = side === 'peer-' && effectiveValue(given, 'initial-cluster')?.includes('https:') !== false;
  const isUnused = !callsWithTls && names.every(name => listUrls(given, name)?.some(isSecure) === false);
  const setting = findActive(given, certificate);
  const automatic = findActive(given, `${side}auto-tls`);
  const validity = given.values.get('self-signed-cert-validity');
  const usesOwnCertificate = isLoaded && setting !== undefined;
  return [
    usesOwnCertificate && refuseWithout(given, `${side}client-cert-file`, `${side}client-key-file`),
    usesOwnCertificate && refuseWithout(given, `${side}client-key-file`, `${side}client-cert-file`),
    side === 'peer-' &&
      usesOwnCertificate &&
      refuseBoth(findActive(given, 'peer-cert-allowed-cn'), findActive(given, 'peer-cert-allowed-hostname')),
    // A configuration file replaces 0 with 1.
    automatic &&
      validity?.value === '0' &&
      given.form !== 'file' &&
      !setting &&
      refuse('notPositive', validity, undefined, automatic),
    secure && hasNone && refuse('requires', secure, writtenName(given, certificate)),
    isLoaded && (refuseWithout(given, certificate, key) ?? refuseWithout(given, key, certificate)),
    setting &&
      isUnused && { ...refuse('certificateUnused', setting, writtenName(given, names[0] ?? '')), effect: 'ignored' },
  ];
}

export const certificateFiles: Check = given => [
  ...checkCertificate(given, '', clientListeners),
  ...checkCertificate(given, 'peer-', ['listen-peer-urls']),
];

const discoverySettings = ['discovery', 'discovery-srv', 'discovery-endpoints'];

export const discovery: Check = given => {
  const [first, second] = ['initial-cluster', ...discoverySettings].flatMap(name => findActive(given, name) ?? []);
  return [
    refuseBoth(first, second),
    refuseWithout(given, 'discovery-token', 'discovery-endpoints'),
    refuseWithout(given, 'discovery-endpoints', 'discovery-token'),
  ];
};

/** Returns false only if no answer of DNS can make two lists of URLs equal. */
function canBeSame(own: readonly MemberUrl[], listed: readonly MemberUrl[]): boolean {
  const isName = ({ host }: MemberUrl) => host !== 'localhost' && !isIP(host);
  const isLocal = ({ host }: MemberUrl) => ['localhost', '127.0.0.1', '::1'].includes(host);
  const canMatch = (a: MemberUrl, b: MemberUrl) => {
    const isLocalName = isLocal(a) && isLocal(b) && (a.host === 'localhost' || b.host === 'localhost');
    return a.scheme === b.scheme && a.port === b.port && (a.host === b.host || isName(a) || isName(b) || isLocalName);
  };
  return own.length === listed.length && own.every(url => listed.some(other => canMatch(url, other)));
}

function checkMemberList(given: GivenSettings, list: GivenSetting): ReturnType<Check> {
  const entries = (list.value ?? '')
    .split(',')
    .filter(Boolean)
    .map(entry => ({
      name: entry.split('=')[0],
      url: parseMemberUrl(entry.includes('=') ? entry.replace(/^[^=]*=/, '') : ''),
    }));
  const urls = entries.flatMap(({ url }) => url ?? []);
  if (urls.length < entries.length) {
    return [refuse('wrongType', list, 'members')];
  }
  const name = effectiveValue(given, 'name', 'default');
  const listed = entries.flatMap(entry => (entry.name === name && entry.url) || []);
  if (name !== undefined && listed.length === 0) {
    return [refuse('nameNotListed', list, name, given.values.get('name'))];
  }
  const [repeated] = [...groupBy(urls, urlText)].find(([, same]) => same.length > 1) ?? [];
  const own = listUrls(given, 'initial-advertise-peer-urls');
  const state = given.values.get('initial-cluster-state');
  const isNew = ['', 'new'].includes(effectiveValue(given, 'initial-cluster-state') ?? 'unknown');
  const differs = isNew && name !== undefined && own && !canBeSame(own, listed);
  return [
    repeated !== undefined && refuse('duplicatePeerUrl', list, repeated),
    differs &&
      refuse(
        'peerUrlNotListed',
        list,
        writtenName(given, 'initial-advertise-peer-urls'),
        given.values.get('initial-advertise-peer-urls'),
      ),
    state?.value === 'existing' && listed.length === entries.length && nobodyToJoin(state, list),
  ];
}

/** Installers such as kubespray set `existing` after the first start, also for a single member. */
function nobodyToJoin(state: GivenSetting, list?: GivenSetting): FoundProblem {
  return { ...refuse('nobodyToJoin', state, undefined, list), isCommon: true };
}

function checkDefaultList(given: GivenSettings): ReturnType<Check> {
  const state = given.values.get('initial-cluster-state');
  if (state?.value === 'existing') {
    return [nobodyToJoin(state)];
  }
  // etcd derives the list from the peer URLs only for a member that has a name.
  const peerUrls = given.values.get('initial-advertise-peer-urls');
  const own = listUrls(given, 'initial-advertise-peer-urls');
  const usual = { scheme: 'http', host: 'localhost', port: '2380' };
  const differs = effectiveValue(given, 'name', 'default') === 'default' && own && !canBeSame(own, [usual]);
  return [peerUrls && differs && refuse('requires', peerUrls, writtenName(given, 'initial-cluster'))];
}

export const firstStart: Check = given => {
  const list = given.values.get('initial-cluster');
  const findsOthers = discoverySettings.some(name => given.values.has(name) && !isOff(given, name));
  const isProxy = ['on', 'readonly'].includes(given.values.get('proxy')?.value ?? '');
  if (findsOthers || isProxy || effectiveValue(given, 'initial-cluster') === undefined) {
    return [];
  }
  const problems = list ? checkMemberList(given, list) : checkDefaultList(given);
  return problems.map(problem => problem && { ...problem, effect: 'refusedWithoutData' });
};
