/** Turns an event of a watch into what the command prints about it. */

import * as l10n from '@vscode/l10n';
import { emptyBytes } from '#core/base/bytes';
import { formatLeaseId } from '#core/base/keyValue';
import type { WatchEvent } from '#core/etcd/watchKeys';
import { writeCompactJson } from '#core/formats/json';
import type { EtcdPrefixes } from '#core/kubernetes/registryPath';
import { wholeObject } from '#core/kubernetes/shownValue';
import { maxCreationDelay } from '#core/kubernetes/writeOrigin';
import { isEncryptedAtRest } from '#core/values/atRestLabel';
import { concealAsText } from '#core/values/concealValue';
import type { DescribedChange } from '#core/values/describeChange';
import { decodeContent } from '#core/values/unpackValue';
import { textLine } from '#core/values/valueLine';
import { changeWords } from '#report/changeWords';
import type { RunContext } from '../capability';
import { describeWrite } from '../describeWrite';
import { readPlaintext } from '../keyContent';
import { noteUnnamedFields } from '../noteUnnamedFields';

/** The new value of a key, or the last value of a deleted key. */
interface WrittenValue {
  /** A text as it is stored, or a Kubernetes object as JSON. */
  readonly value?: string;
  /** Replaces `value` for bytes that are not text, if secrets are included. */
  readonly valueBase64?: string;
  /** True if `value` has `(hidden)` in the place of secrets, or of bytes that cannot be checked for secrets. */
  readonly hasHiddenParts?: true;
}

export interface Write extends Partial<DescribedChange>, WrittenValue {
  /** When the event arrived, in RFC 3339 and UTC. Absent for an earlier write, because etcd stores no times. */
  readonly time?: string;
  readonly type: 'put' | 'delete';
  readonly key: Uint8Array;
  readonly revision: bigint;
  /** The id of the lease of the key, in hexadecimal. For a deletion, that of the lease that the key had. */
  readonly lease?: string;
  /** The value that a put has replaced, if it was asked for. */
  readonly previous?: WrittenValue;
}

export interface WriteOptions {
  readonly etcdPrefixes: EtcdPrefixes;
  /** The writes up to this revision happened before the watch began. Undefined if it has no such writes. */
  readonly replayedUpTo: bigint | undefined;
  /** True to add the whole value, and not only its start. */
  readonly hasWholeValues: boolean;
  readonly hasPreviousValues: boolean;
  readonly includesSecrets: boolean;
}

/** @throws EtcdscopeError `cancelled`. */
export async function describeEvent(event: WatchEvent, options: WriteOptions, context: RunContext): Promise<Write> {
  const { type, key, value, previous, version, modRevision: revision } = event;
  const { etcdPrefixes, replayedUpTo, hasWholeValues, hasPreviousValues, includesSecrets } = options;
  const now = new Date();
  const isKnown = previous !== undefined || version === 1n;
  const current = type === 'put' ? (value ?? emptyBytes) : undefined;
  const described = isKnown
    ? await describeWrite(key, previous?.value, current, etcdPrefixes, context, { showsValue: true })
    : undefined;
  if (!isKnown) {
    await noteUnnamedFields(key, [current], context);
  }
  // A restored object has the manager and the time of an earlier write.
  const recorded = described?.origin?.kind === 'writer' ? described.origin.time : undefined;
  const isRestored =
    replayedUpTo === undefined && recorded !== undefined && recorded < now.getTime() - maxCreationDelay;
  const lease = type === 'put' ? event.lease : previous?.lease;
  const stored = current ?? previous?.value;
  const isWhole = hasWholeValues || includesSecrets || hasPreviousValues;
  const replaced = hasPreviousValues && type === 'put' ? previous?.value : undefined;
  return {
    ...(revision > (replayedUpTo ?? 0n) && { time: now.toISOString() }),
    type,
    key,
    revision,
    ...(lease && { lease: formatLeaseId(lease) }),
    ...described,
    ...(isRestored && { origin: { kind: 'unknown' } }),
    ...(stored && isWhole && (await readValue(key, stored, options, context))),
    ...(replaced && { previous: await readValue(key, replaced, options, context) }),
  };
}

async function readValue(
  key: Uint8Array,
  stored: Uint8Array,
  { etcdPrefixes, includesSecrets }: WriteOptions,
  context: RunContext,
): Promise<WrittenValue> {
  const plaintext = await readPlaintext({ key, value: stored }, context);
  if (!includesSecrets) {
    const { text, hasHiddenParts } = concealAsText(key, plaintext, etcdPrefixes, isEncryptedAtRest(stored));
    return { value: text, ...(hasHiddenParts && { hasHiddenParts }) };
  }
  const decoded = decodeContent(key, plaintext, etcdPrefixes);
  const object = wholeObject(decoded);
  const text = decoded.text ?? (object && writeCompactJson(object));
  return text === undefined ? { valueBase64: Buffer.from(plaintext).toString('base64') } : { value: text };
}

/** Returns what a write has changed, in one line. */
export function writeWords({ change, kind, lease, value, valueBase64, previous }: Write): string {
  const whole = value ?? valueBase64;
  const before = previous?.value ?? previous?.valueBase64;
  // The value with its secrets replaces the start of the value without them.
  const shown = change && whole !== undefined && 'text' in change ? { what: change.what } : change;
  return [
    shown && changeWords({ change: shown, kind }),
    whole !== undefined && l10n.t('value: {0}', textLine(whole)),
    before !== undefined && l10n.t('previous value: {0}', textLine(before)),
    lease && l10n.t('lease {0}', lease),
  ]
    .filter(Boolean)
    .join(' · ');
}
