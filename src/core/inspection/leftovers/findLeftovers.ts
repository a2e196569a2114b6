import { bytesFromText } from '../../base/bytes';
import type { KeyspaceReader } from '../../keyspace/keyspaceReader';
import { registryPrefixes } from '../../kubernetes/registryPath';
import type { Inspection } from '../inspect';
import { inspectSummaries, type SummaryCollector, type SummaryOptions } from '../inspectSummaries';
import { LeftoverCollector } from './leftoverCollector';
import { summarizeObject } from './objectFacts';

/**
 * Why an object is a leftover:
 *
 * - `corrupted`: its value cannot be decoded.
 * - `namespaceGone`: its namespace no longer exists, so that deleting the namespace cannot delete it.
 * - `definitionGone`: it is a custom resource without a CustomResourceDefinition, and no request to the API server shows it.
 * - `stuckDeletion`: it was deleted, and waits for a finalizer or a node.
 * - `ownerGone`: none of the owners that it names exists, so that the garbage collector should have deleted it.
 * - `neverExpires`: an Event without an etcd lease.
 * - `nodeGone`: the Lease of a node that no longer exists.
 */
export type LeftoverReason =
  | 'corrupted'
  | 'namespaceGone'
  | 'definitionGone'
  | 'stuckDeletion'
  | 'ownerGone'
  | 'neverExpires'
  | 'nodeGone';

/** Objects with something in common. */
export interface FoundObjects {
  /** Their resource, such as `pods`; empty if they have several. */
  readonly resource: string;
  readonly count: number;
  /** The first of their keys. */
  readonly keys: readonly Uint8Array[];
}

/** Objects that are left over for the same reason. */
export interface Leftover extends FoundObjects {
  readonly reason: LeftoverReason;
  /** What is gone or waited for: the kind of the owners, the namespace, the finalizers. Empty for other reasons. */
  readonly cause: string;
}

/** A namespace that was deleted and still exists, with the objects in it. */
export interface TerminatingNamespace extends FoundObjects {
  readonly name: string;
  /** Its own key. */
  readonly key: Uint8Array;
  /** False if it was deleted a few minutes ago, so that this may be under way. */
  readonly isStuck: boolean;
  /** Deleted objects in it that wait for finalizers. Their reason is `stuckDeletion`. */
  readonly waiting: readonly Leftover[];
  /** When it was deleted, in RFC 3339. */
  readonly since: string;
  /** Those in its metadata. Every namespace also has one in its specification, which kube-controller-manager removes. */
  readonly finalizers: readonly string[];
  /** The messages of its conditions, in which the API server says what it waits for. */
  readonly messages: readonly string[];
}

export interface LeftoverReport extends Inspection {
  /** Those that break requests first, then those that hide, then those that only take space. */
  readonly leftovers: readonly Leftover[];
  readonly terminating: readonly TerminatingNamespace[];
  /** Objects that could not be checked, because they are encrypted at rest with an unknown key. */
  readonly encrypted: FoundObjects;
  /** False if there were too many objects to check each of them. */
  readonly isEachChecked: boolean;
}

export interface LeftoverOptions extends Omit<SummaryOptions, 'prefixes'> {
  /** The prefixes of the API servers, without a trailing slash. Defaults to the usual ones. */
  readonly registries?: readonly string[];
  /** When the keyspace was in this state, in milliseconds since 1970. Defaults to the latest time that an object was created. */
  readonly time?: number;
}

/**
 * Finds objects that nobody will clean up. Reads at one revision: something that is gone at that revision cannot have been created while
 * the rest was read.
 * @throws EtcdscopeError as `inspect` does.
 */
export async function findLeftovers(reader: KeyspaceReader, options: LeftoverOptions = {}): Promise<LeftoverReport> {
  const { time, registries = registryPrefixes, ...readOptions } = options;
  // OpenShift has two prefixes for one cluster. Each of the others is a cluster of its own, with its own namespaces.
  const usual = registries.filter(registry => registryPrefixes.includes(registry));
  const clusters = [usual, ...registries.filter(registry => !usual.includes(registry)).map(registry => [registry])];
  const collectors = clusters.map(prefixes => new LeftoverCollector(prefixes));
  const prefixes = registries.map(registry => bytesFromText(`${registry}/`));
  const add: SummaryCollector['add'] = (key, summary) => {
    for (const collector of collectors) {
      collector.add(key, summary);
    }
  };
  const all = { name: 'leftovers', takesAnyOrder: true, summarize: summarizeObject, add };
  const inspection = await inspectSummaries(reader, all, { ...readOptions, prefixes });
  const results = collectors.map(collector => collector.result(time));
  const encrypted = results.map(result => result.encrypted).filter(({ count }) => count > 0);
  return {
    ...inspection,
    leftovers: results
      .flatMap(({ leftovers }) => leftovers)
      .sort((a, b) => reasons.indexOf(a.reason) - reasons.indexOf(b.reason) || b.count - a.count),
    terminating: results.flatMap(({ terminating }) => terminating),
    encrypted: {
      resource: encrypted.length === 1 ? (encrypted[0]?.resource ?? '') : '',
      count: encrypted.reduce((sum, { count }) => sum + count, 0),
      keys: encrypted.flatMap(({ keys }) => keys),
    },
    isEachChecked: results.every(({ isEachChecked }) => isEachChecked),
  };
}

/** The order of a report. */
const reasons: readonly LeftoverReason[] = [
  'corrupted',
  'namespaceGone',
  'definitionGone',
  'stuckDeletion',
  'ownerGone',
  'neverExpires',
  'nodeGone',
];
