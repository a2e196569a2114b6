import { bytesFromText } from '../base/bytes';
import { throwUnless } from '../base/errors';
import type { ProviderCheck } from '../encryption/keyCandidates';
import { isApiNamedIn, unavailableApis } from '../health/apiServices';
import type { KeyspaceReader } from '../keyspace/keyspaceReader';
import { registryPrefixes } from '../kubernetes/registryPath';
import type { InspectionReadOptions } from './inspect';
import { inspectSummaries, type SummaryCollector } from './internal/inspectSummaries';
import { deletionBlockers } from './internal/leftovers/deletionBlockers';
import { LeftoverCollector } from './internal/leftovers/leftoverCollector';
import { leftoversTask, summarizeObject } from './internal/leftovers/objectFacts';
import type { Leftover, LeftoverReason, LeftoverReport } from './leftoverReport';
import { orderTask } from './valueTask';

export interface LeftoverOptions extends Omit<InspectionReadOptions, 'prefixes'> {
  /** The prefixes of the API servers, without a trailing slash. Defaults to the usual ones. */
  readonly registries?: readonly string[];
  /**
   * When the keyspace was in this state, in milliseconds since 1970. Defaults to the latest time that an object was
   * created.
   */
  readonly time?: number;
  /** Of the API servers' EncryptionConfiguration, if it is known. */
  readonly hasProvider?: ProviderCheck | undefined;
}

/**
 * Finds objects that nobody will clean up. Reads at one revision: something that is gone at that revision cannot have
 * been created while the rest was read.
 * @throws EtcdscopeError as `inspect` does.
 */
export async function findLeftovers(reader: KeyspaceReader, options: LeftoverOptions = {}): Promise<LeftoverReport> {
  const { time, registries = registryPrefixes, hasProvider, ...readOptions } = options;
  // The key of a different resource decrypts a value for us, but not for an API server.
  const decrypt: InspectionReadOptions['decrypt'] =
    options.decrypt &&
    (async stored => (hasProvider?.(stored.key, stored.value) === false ? undefined : options.decrypt?.(stored)));
  // OpenShift has two prefixes for one cluster. Each of the others is a cluster of its own, with its own namespaces.
  const usual = registries.filter(registry => registryPrefixes.includes(registry));
  const clusters = [usual, ...registries.filter(registry => !usual.includes(registry)).map(registry => [registry])];
  const collectors = clusters.map(prefixes => new LeftoverCollector(prefixes, hasProvider));
  const prefixes = registries.map(registry => bytesFromText(`${registry}/`));
  const add: SummaryCollector['add'] = (key, summary) => {
    for (const collector of collectors) {
      collector.add(key, summary);
    }
  };
  const order = orderTask(leftoversTask, undefined);
  const all = { takesAnyOrder: true, summarize: summarizeObject, order, add };
  const inspection = await inspectSummaries(reader, all, { ...readOptions, decrypt, prefixes });
  const results = await Promise.all(collectors.map(collector => collector.result(time)));
  const encrypted = results.map(result => result.encrypted).filter(({ count }) => count > 0);
  const terminating = results.flatMap(result => result.terminating);
  const reading = unavailableApis(reader, terminating.length > 0 ? registries : [], { signal: options.signal });
  const { unavailable = [] } = (await reading.catch(error => throwUnless(error, 'auth.permissionDenied'))) ?? {};
  const explained = new Map<Leftover, Leftover>();
  const found = results.flatMap(result => result.leftovers);
  for (const leftover of [...found, ...terminating.flatMap(({ waiting }) => waiting)]) {
    const blockers = await deletionBlockers(reader, leftover, { signal: options.signal }).catch(error =>
      throwUnless(error, 'auth.permissionDenied', 'log.valueMissing'),
    );
    explained.set(leftover, { ...leftover, ...blockers });
  }
  const withBlockers = (leftover: Leftover) => explained.get(leftover) ?? leftover;
  return {
    ...inspection,
    leftovers: found
      .map(withBlockers)
      .sort((a, b) => reasons.indexOf(a.reason) - reasons.indexOf(b.reason) || b.count - a.count),
    terminating: terminating.map(namespace => {
      const apis = unavailable.filter(api => namespace.messages.some(message => isApiNamedIn(message, api)));
      // Waiting longer does not help then.
      return {
        ...namespace,
        waiting: namespace.waiting.map(withBlockers),
        ...(apis.length > 0 && { apis, isStuck: true }),
      };
    }),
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
  'undecryptable',
  'versionGone',
  'sharedAddress',
  'namespaceGone',
  'definitionGone',
  'tooLarge',
  'stuckDeletion',
  'ownerGone',
  'neverExpires',
  'nodeGone',
];
