/** Reads values as Go's packages strconv, time and net/url do. Each returns undefined for what Go refuses. */

import { parseDuration } from '../../../kubernetes/parseDuration';

export function parseGoBool(text: string): boolean | undefined {
  if (/^(?:1|t|T|true|True|TRUE)$/.test(text)) {
    return true;
  }
  return /^(?:0|f|F|false|False|FALSE)$/.test(text) ? false : undefined;
}

/** A prefix chooses the base, and a leading 0 means octal. */
export function parseGoInteger(text: string): bigint | undefined {
  const [, sign, digits] =
    /^([+-]?)(0x(?:_?[\da-f]){1,40}|0b(?:_?[01]){1,80}|0o?(?:_?[0-7]){1,40}|0|[1-9](?:_?\d){0,40})$/i.exec(text) ?? [];
  if (digits === undefined) {
    return undefined;
  }
  const size = BigInt(digits.replaceAll('_', '').replace(/^0(?=\d)/, '0o'));
  return sign === '-' ? -size : size;
}

const integerRanges = { int: [-(2n ** 63n), 2n ** 63n], uint: [0n, 2n ** 64n], uint32: [0n, 2n ** 32n] } as const;

export function fitsInteger(value: bigint, type: keyof typeof integerRanges): boolean {
  const [first, end] = integerRanges[type];
  return value >= first && value < end;
}

export function isGoDuration(text: string): boolean {
  return parseDuration(text) !== undefined;
}

export interface MemberUrl {
  readonly scheme: string;
  /** Without the brackets of IPv6. For a socket, all that follows the scheme. */
  readonly host: string;
  /** Empty for a socket. */
  readonly port: string;
}

/** etcd requires a known scheme, a host and a port, and no path (etcd-io/etcd, client/pkg/types/urls.go). */
export function parseMemberUrl(given: string): MemberUrl | undefined {
  const text = given.trim();
  const [, socketScheme, socket = ''] = /^(unixs?):(.*)$/i.exec(text) ?? [];
  if (socketScheme) {
    return { scheme: socketScheme.toLowerCase(), host: socket, port: '' };
  }
  const [, scheme, ipv6, host, port = ''] =
    /^(https?):\/\/(?:[^\s/@]*@)?(?:\[([^\s/\]]*)\]|([^\s/:?#@[\]{}\\^`|%]*)):(\d*)(?:[?#].*)?$/i.exec(text) ?? [];
  return scheme ? { scheme: scheme.toLowerCase(), host: ipv6 ?? host ?? '', port } : undefined;
}
