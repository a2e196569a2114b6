/** Says what a write has changed, and hides what the front end hides. */

import { isEncryptedAtRest } from '#core/kubernetes/atRestLabel';
import {
  type DescribedChange,
  type DescribeOptions,
  describeChange,
  describeDecryptedChange,
} from '#core/kubernetes/describeChange';
import type { EtcdPrefixes } from '#core/kubernetes/registryPath';
import type { RunContext } from './capability';

/**
 * Returns a `describeChange` that hides secrets if the front end does. Encrypted values are described by their labels.
 */
export function describing({ conceal }: RunContext): typeof describeChange {
  return ({ key, before, after }, etcdPrefixes, options) => {
    const [old, current] = [before, after].map(value => value && (conceal?.compared(key, value) ?? value));
    return describeChange({ key, before: old, after: current }, etcdPrefixes, options);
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
  const [old, current] = await Promise.all(
    [before, after].map(value => (value && isEncryptedAtRest(value) ? context.decrypt?.({ key, value }) : undefined)),
  );
  if (!old && !current) {
    return stored;
  }
  const decrypted = { key, ...(before && { before: old ?? before }), ...(after && { after: current ?? after }) };
  return describeDecryptedChange(stored, decrypted, maxFields, etcdPrefixes);
}
