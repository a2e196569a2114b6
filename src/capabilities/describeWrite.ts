/** Says what a write has changed, and hides what the front end hides. */

import { presentItems } from '#core/base/collections';
import type { EtcdPrefixes } from '#core/kubernetes/registryPath';
import { isEncryptedAtRest } from '#core/values/atRestLabel';
import { haveSameContent } from '#core/values/compressedStorage';
import {
  type DescribedChange,
  type DescribeOptions,
  describeChange,
  describeDecryptedChange,
} from '#core/values/describeChange';
import { findUnnamedFields } from '#core/values/unnamedFields';
import type { RunContext } from './capability';

/**
 * Returns a `describeChange` that hides secrets if the front end does. Encrypted values are described by their labels.
 */
export function describing({ conceal }: RunContext): typeof describeChange {
  return ({ key, before, after }, etcdPrefixes, options) => {
    const [old, current] = [before, after].map(value => value && (conceal?.compared(key, value) ?? value));
    const described = describeChange({ key, before: old, after: current }, etcdPrefixes, options);
    // A concealed object lacks the fields that cannot be named.
    const hasHiddenChange = described.change.what === 'same' && before && after && !haveSameContent(before, after);
    return hasHiddenChange ? { ...described, change: { what: 'bytes' } } : described;
  };
}

/** The maximum number of changed fields in a result. */
const maxFields = 20;

/**
 * Describes the difference between two stored values. If they are encrypted at rest, it names the changed fields
 * without their values.
 */
export async function describeWrite(
  key: Uint8Array,
  before: Uint8Array | undefined,
  after: Uint8Array | undefined,
  etcdPrefixes: EtcdPrefixes,
  context: RunContext,
  options: DescribeOptions = {},
): Promise<DescribedChange> {
  const stored = describing(context)({ key, before, after }, etcdPrefixes, { max: maxFields, ...options });
  const old = before && isEncryptedAtRest(before) ? await context.decrypt?.({ key, value: before }) : undefined;
  const current = after && isEncryptedAtRest(after) ? await context.decrypt?.({ key, value: after }) : undefined;
  for (const value of presentItems([old ?? before, current ?? after])) {
    context.unnamedFields?.add(key, findUnnamedFields(value));
  }
  if (!old && !current) {
    return stored;
  }
  const decrypted = { key, ...(before && { before: old ?? before }), ...(after && { after: current ?? after }) };
  return describeDecryptedChange(stored, decrypted, maxFields, etcdPrefixes);
}
