/**
 * The formats of strings in Kubernetes' API. Source: k8s.io/apimachinery, pkg/util/validation, and the RFCs that it
 * names.
 */
import { isIP, isIPv4, isIPv6 } from 'node:net';
import { tryParseJson } from '../formats/json';

const label = /^[a-z0-9](?:[-a-z0-9]*[a-z0-9])?$/;
const namePart = /^[A-Za-z0-9](?:[-\w.]*[A-Za-z0-9])?$/;

const isLabel = (text: string) => text.length <= 63 && label.test(text);
const isSubdomain = (text: string) => text.length <= 253 && text.split('.').every(part => label.test(part));
const isNamePart = (text: string) => text.length <= 63 && namePart.test(text);
const hasNoBackstep = (text: string) => !text.split('/').includes('..');

function isQualifiedName(text: string): boolean {
  const slash = text.indexOf('/');
  return (slash < 0 || isSubdomain(text.slice(0, slash))) && isNamePart(text.slice(slash + 1));
}

/**
 * Returns true for an IP address. Leading zeros in IPv4 addresses are accepted, as in the older fields of Kubernetes.
 */
function isAddress(text: string): boolean {
  return text.length <= 64 && !text.includes('%') && isIP(text.replaceAll(/(?<=^|\.)0+(?=\d)/g, '')) !== 0;
}

function isCidr(text: string): boolean {
  const [, address = '', bits] = /^([^/]*)\/(\d{1,3})$/.exec(text) ?? [];
  return isAddress(address) && Number(bits) <= (address.includes(':') ? 128 : 32);
}

function isDate(text: string): boolean {
  const time = /^\d{4}-\d\d-\d\d$/.test(text) ? Date.parse(text) : Number.NaN;
  return !Number.isNaN(time) && new Date(time).toISOString().startsWith(text);
}

/** The values of minute, hour, day of the month, month and day of the week. */
const cronRanges = [
  [0, 59, ''],
  [0, 23, ''],
  [1, 31, ''],
  [1, 12, 'jan feb mar apr may jun jul aug sep oct nov dec'],
  [0, 6, 'sun mon tue wed thu fri sat'],
] as const;

function isSchedule(text: string): boolean {
  if (text.startsWith('@')) {
    return /^@(?:yearly|annually|monthly|weekly|daily|midnight|hourly|every \S+)$/.test(text);
  }
  const parts = text.trim().toLowerCase().split(/\s+/);
  const isInRange = ([min, max, names]: (typeof cronRanges)[number], term: string) => {
    const [, from, to = from, step = '1'] = /^(?:[*?]|(\w+)(?:-(\w+))?)(?:\/(\d+))?$/.exec(term) ?? [0, '', '', '0'];
    const numberOf = (name: string) => {
      if (/^\d+$/.test(name)) {
        return Number(name);
      }
      const index = names.split(' ').indexOf(name);
      return index < 0 ? -1 : min + index;
    };
    const first = from === undefined ? min : numberOf(String(from));
    const last = from === undefined ? max : numberOf(String(to));
    return Number(step) > 0 && min <= first && first <= last && last <= max;
  };
  return (
    parts.length === cronRanges.length &&
    cronRanges.every((range, index) => parts[index]?.split(',').every(term => term === '' || isInRange(range, term)))
  );
}

function isTimeZone(text: string): boolean {
  try {
    return /^[A-Z]/.test(text) && Boolean(new Intl.DateTimeFormat('en', { timeZone: text }));
  } catch {
    return false;
  }
}

export const stringFormats = {
  dnsLabel: isLabel,
  /** RFC 1035. */
  letterLabel: text => isLabel(text) && /^[a-z]/.test(text),
  dnsSubdomain: isSubdomain,
  /** At least three labels. */
  fullDomain: text => isSubdomain(text.replace(/\.$/, '')) && text.replace(/\.$/, '').split('.').length >= 3,
  hostName: text => isSubdomain(text.replace(/^\*\./, '')) && !isIPv4(text),
  qualifiedName: isQualifiedName,
  prefixedName: text => text.includes('/') && isQualifiedName(text),
  domainPath: text => isSubdomain(text.split('/', 1)[0] ?? '') && /^[^/]+\/[\w/.~%!$&'()*+,;=:-]+$/.test(text),
  labelValue: text => text === '' || isNamePart(text),
  pathSegment: text => text !== '.' && text !== '..' && !/[/%]/.test(text),
  dataKey: text => /^[-.\w]{1,253}$/.test(text) && text !== '.' && !text.startsWith('..'),
  variableName: text => /^[ -<>-~]+$/.test(text),
  identifier: text => /^[A-Za-z_]\w*$/.test(text),
  headerName: text => /^[-A-Za-z0-9]+$/.test(text),
  portName: text => text.length <= 15 && label.test(text) && /[a-z]/.test(text) && !text.includes('--'),
  percent: text => /^\d+%$/.test(text),
  ip: isAddress,
  ipv4: text => isAddress(text) && text.includes('.'),
  ipv6: text => isIPv6(text),
  cidr: isCidr,
  absolutePath: text => text.startsWith('/'),
  relativePath: text => !text.startsWith('/') && hasNoBackstep(text),
  descendingPath: hasNoBackstep,
  trimmed: text => text === text.trim(),
  httpsUrl: text => /^https:\/\/[^/?#@\s]+(?:\/[^?#]*)?$/i.test(text),
  apiVersion: text => /^(?:[^/]*\/)?[^/]+$/.test(text),
  schedule: isSchedule,
  timeZone: isTimeZone,
  uuid: text => /^[\da-f]{8}(?:-?[\da-f]{4}){3}-?[\da-f]{12}$/i.test(text),
  semanticVersion: text => /^(?:0|[1-9]\d*)(?:\.(?:0|[1-9]\d*)){2}(?:-[\dA-Za-z.-]+)?(?:\+[\dA-Za-z.-]+)?$/.test(text),
  date: isDate,
  dateTime: text =>
    isDate(text.slice(0, 10)) && /^t(?:[01]\d|2[0-3])(?::[0-5]\d){2}(?:.\d+)?(?:z|[+-]\d\d:\d\d)/i.test(text.slice(10)),
  base64: text => text.length % 4 === 0 && /^[A-Za-z0-9+/]*={0,2}$/.test(text),
  json: text => tryParseJson(text) !== undefined,
} satisfies Record<string, (text: string) => boolean>;

export type StringFormatName = keyof typeof stringFormats;
