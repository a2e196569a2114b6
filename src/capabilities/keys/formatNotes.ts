import * as l10n from '@vscode/l10n';
import { emptyBytes } from '#core/base/bytes';
import { groupBy } from '#core/base/collections';
import { throwIfAborted } from '#core/base/errors';
import { yieldIfDue } from '#core/base/eventLoop';
import type { CallOptions } from '#core/base/keyValue';
import { delimitersFrom, parentByDelimiter } from '#core/keyspace/delimiters';
import type { KeyspaceReader } from '#core/keyspace/keyspaceReader';
import { keyText } from '#core/keyspace/keyText';
import type { DecodedValue } from '#core/kubernetes/decodedValue';
import { decodeValue } from '#core/kubernetes/decodeValue';
import { dependsOnNeighbors, formatChanges } from '#core/kubernetes/formatChanges';
import { objectAt } from '#core/kubernetes/json';
import { describeRegistryKey, registryOfKey, resourceNameOf } from '#core/kubernetes/registryPath';
import type { PlannedChange } from '#core/writes/changePlan';
import { namesOf } from '#report/keyInput';
import { keysText } from '#report/messageText';
import { lacksVersion, readDefinition, readNeighbors } from '../values/clusterObjects';
import { breaksList } from '../values/shared/documentFormat';
import { misplaced, successorOf } from '../values/shared/reviewWrite';
import type { ChangedCluster } from './shared/changedCluster';

/** Each takes up to three requests. */
const maxDirectories = 50;

/**
 * Returns a warning about the keys outside Kubernetes whose new value has a different format than the replaced one, or
 * than its neighbors.
 */
export async function formatNotes(
  reader: KeyspaceReader,
  changes: readonly PlannedChange[],
  { signal }: CallOptions,
): Promise<readonly string[]> {
  const unusual: Uint8Array[] = [];
  let directories = 0;
  let unchecked = 0;
  const plain = changes.filter(({ key, value }) => value && registryOfKey(key, reader.etcdPrefixes) === undefined);
  for (const ofDirectory of groupBy(plain, ({ key }) =>
    keyText(parentByDelimiter(key, delimitersFrom('/'))),
  ).values()) {
    let neighbors: readonly DecodedValue[] | undefined;
    for (const { key, before, value = emptyBytes } of ofDirectory) {
      await yieldIfDue();
      throwIfAborted(signal);
      const edited = decodeValue(key, value);
      const stored = before && !before.isValueMissing ? decodeValue(key, before.value) : undefined;
      if (!neighbors && dependsOnNeighbors(edited)) {
        neighbors =
          directories++ < maxDirectories
            ? (await readNeighbors({ reader }, key)).map(each => decodeValue(key, each))
            : undefined;
        unchecked += neighbors || stored ? 0 : 1;
      }
      if (formatChanges(edited, stored, neighbors ?? []).length > 0) {
        unusual.push(key);
      }
    }
  }
  return [
    unusual.length > 0 &&
      l10n.t(
        '⚠ The format or the type of a field differs from the current or the neighboring values, so programs that read these keys can fail: {0}.',
        namesOf(unusual),
      ),
    unchecked > 0 && l10n.t('Not compared with the format of their neighbors: {0}.', keysText(unchecked)),
  ].filter(line => line !== false);
}

/**
 * Returns the first key whose new plaintext value an API server may be unable to read, or would not find by its name.
 */
export async function firstUnreadable(
  { store: reader, atRest, configuration }: ChangedCluster,
  changes: readonly PlannedChange[],
): Promise<Uint8Array | undefined> {
  const written = changes.map(({ key }) => describeRegistryKey(key, reader.etcdPrefixes));
  const defined = new Set(written.map(each => each?.resource === 'customresourcedefinitions' && each.name));
  const knownTypes = new Set<string>();
  for (const [index, { key, before, value = emptyBytes }] of changes.entries()) {
    await yieldIfDue();
    const described = written[index];
    const decoded = decodeValue(key, value);
    if (!described || decoded.format === 'encrypted' || decoded.format === 'kubernetes-compressed') {
      continue;
    }
    const { apiVersion = '', kind = '', object } = decoded;
    if (breaksList(key, decoded, reader.etcdPrefixes) || misplaced(described, objectAt(object)).length > 0) {
      return key;
    }
    const resource = resourceNameOf(described);
    if (!defined.has(resource) && !knownTypes.has(`${resource} ${apiVersion}`)) {
      const definition = await readDefinition({ reader, atRest }, { connectionId: configuration.id, key });
      // The release of the cluster is unknown, but it can read a removed version if it still stores it.
      const isStored = async () =>
        [before?.value ?? emptyBytes, ...(await readNeighbors({ reader }, key))].some(
          each => decodeValue(key, each).apiVersion === apiVersion,
        );
      if (lacksVersion(definition, apiVersion) || (successorOf({ apiVersion, kind }) && !(await isStored()))) {
        return key;
      }
      knownTypes.add(`${resource} ${apiVersion}`);
    }
  }
  return undefined;
}
