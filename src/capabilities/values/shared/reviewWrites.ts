/**
 * The review that every write of a value passes, whether it is a save, a `put`, an import, a restore or an Undo. It
 * finds what an API server would have refused, and what can break Kubernetes or a different program.
 */

import * as l10n from '@vscode/l10n';
import { equalBytes } from '#core/base/bytes';
import { throwIfAborted } from '#core/base/errors';
import { yieldIfDue } from '#core/base/eventLoop';
import type { CallOptions } from '#core/base/keyValue';
import { pathText } from '#core/formats/json';
import { findPlaceholders } from '#core/kubernetes/placeholders';
import { isEncryptedAtRest } from '#core/values/atRestLabel';
import { isCompressedObject } from '#core/values/compressedStorage';
import { decodeContent } from '#core/values/unpackValue';
import { shortened } from '#report/messageText';
import { FormatRemarks } from '../formatRemarks';
import { ObjectRemarks } from '../objectRemarks';
import type { OpenedState, OpenedWrite, ReviewTarget, ValueOrigin } from '../openedWrite';
import { WriteHazards } from '../writeHazards';
import { isKubernetesObject, isListedByApiServer } from './documentFormat';
import { type Objection, objections, type Remark, remarkLines, type ValueRemark } from './remark';

/** Its values are as they are stored, so they can be encrypted. */
export interface CheckedWrite {
  readonly key: Uint8Array;
  /** Absent for a deletion, which has its own question. */
  readonly value?: Uint8Array | undefined;
  /** Absent for a new key. */
  readonly before?: { readonly value: Uint8Array; readonly isValueMissing?: boolean | undefined } | undefined;
}

export type CheckedWrites = Iterable<CheckedWrite> | AsyncIterable<CheckedWrite>;

export interface ReviewOptions extends CallOptions {
  readonly origin: ValueOrigin;
}

export interface WriteReview {
  readonly origin: ValueOrigin;
  /** The gravest reason why a value must not be written unless the user insists. */
  readonly objection?: Objection | undefined;
  /** They are about what the writes change. That there are none does not mean that an object is valid. */
  readonly remarks: readonly Remark[];
  /** True if a write bypasses an API server. */
  readonly isKubernetes: boolean;
  /** Compares the values with the cluster again, which can have changed while a question was open. */
  findHazards(options: CallOptions): Promise<readonly Remark[]>;
}

const maxPluginCalls = 1000;

/**
 * Returns what speaks against some writes. It reads each value once, and keeps few of them at a time.
 * @throws EtcdscopeError `cancelled`, and whatever reading throws, except for missing permissions.
 */
export async function reviewWrites(
  target: ReviewTarget,
  writes: CheckedWrites,
  { origin, signal }: ReviewOptions,
): Promise<WriteReview> {
  const { reader, atRest, connectionId, etcdPrefixes } = target;
  const budget = { pluginCalls: maxPluginCalls };
  const open = (key: Uint8Array, value: Uint8Array) => atRest.open({ connectionId, key }, value, { budget });
  const openState = async (key: Uint8Array, value: Uint8Array): Promise<OpenedState> => {
    const opened = isEncryptedAtRest(value) ? await open(key, value) : undefined;
    const { plaintext = value, protection, isCompressed = isCompressedObject(value) } = opened ?? {};
    return { value, protection, isCompressed, decoded: decodeContent(key, plaintext, etcdPrefixes) };
  };
  const hazards = reader && new WriteHazards({ reader, atRest, connectionId, origin, open });
  const objects = new ObjectRemarks(target, origin);
  const formats = new FormatRemarks(target, origin);
  const remarks = new PendingRemarks();
  let isKubernetes = false;
  for await (const { key, value, before } of writes) {
    throwIfAborted(signal);
    await yieldIfDue();
    if (!value) {
      continue;
    }
    const write: OpenedWrite = {
      ...(await openState(key, value)),
      key,
      isNew: !before,
      before: before && !before.isValueMissing ? await openState(key, before.value) : undefined,
    };
    await hazards?.add(write);
    if (before && equalBytes(before.value, value)) {
      continue;
    }
    // Only an API server writes this protobuf, even if its prefix was not recognized.
    const isProtobuf = write.decoded.format === 'kubernetes-protobuf' && !write.decoded.layers;
    const isOfApiServer = isProtobuf || isListedByApiServer(key, etcdPrefixes);
    const found = isOfApiServer ? await objects.find(write) : formats.find(write);
    await remarks.add(write, found);
    isKubernetes ||= isOfApiServer || (isKubernetesObject(write.decoded) && !write.decoded.layers);
  }
  const findHazards = async (options: CallOptions) => (await hazards?.find(options)) ?? [];
  const all = [...(await remarks.finish()), ...(await findHazards({ signal }))];
  const objection = objections.find(level => all.some(remark => remark.level === level));
  return { origin, objection, remarks: all, isKubernetes, findHazards };
}

/** The size of the values that can wait for their remarks, in bytes. */
const maxPendingBytes = 1024 * 1024;

/** Keeps remarks in the order of their writes, while the neighbors of several keys are read side by side. */
class PendingRemarks {
  private readonly remarks: Remark[] = [];
  private readonly pending: Promise<readonly Remark[]>[] = [];
  private pendingBytes = 0;

  async add(write: OpenedWrite, finding: readonly ValueRemark[] | Promise<readonly ValueRemark[]>): Promise<void> {
    const { key, decoded, before } = write;
    const placeholders = placeholderRemarks(write);
    const withKeys = Promise.resolve(finding).then(found =>
      [...placeholders, ...found].map(remark => ({ ...remark, keys: [key] })),
    );
    // It can fail before it is awaited, or after the review has stopped.
    withKeys.catch(() => undefined);
    this.pending.push(withKeys);
    this.pendingBytes += key.length + decoded.value.length + (before?.decoded.value.length ?? 0);
    if (this.pendingBytes > maxPendingBytes) {
      await this.finish();
    }
  }

  /** Returns all remarks so far. */
  async finish(): Promise<readonly Remark[]> {
    this.pendingBytes = 0;
    for (const found of await Promise.all(this.pending.splice(0))) {
      this.remarks.push(...found);
    }
    return this.remarks;
  }
}

function placeholderRemarks({ decoded, before }: OpenedWrite): readonly ValueRemark[] {
  return findPlaceholders(decoded, before?.decoded).map(path => ({
    level: 'placeholder',
    code: 'placeholder',
    path,
    sentence:
      path.length === 0
        ? l10n.t('The text has the placeholder of a hidden value. Reveal that value, and copy the value itself.')
        : l10n.t(
            "'{0}' has the placeholder of a hidden value. Reveal that value, and copy the value itself.",
            shortened(pathText(path)),
          ),
  }));
}

/** Returns the reasons for the objection to the write of one key, one sentence each. */
export function objectionLines({ objection, remarks }: WriteReview): readonly string[] {
  if (objection === 'refused' || objection === 'omitted') {
    return [...remarkLines(remarks), l10n.t('Not checked: admission policies, webhooks and quotas.')];
  }
  return remarkLines(objection === 'unusual' ? remarks : remarks.filter(({ level }) => level === objection));
}
