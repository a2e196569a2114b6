import * as l10n from '@vscode/l10n';
import { emptyBytes } from '../../core/base/bytes';
import { EtcdscopeError } from '../../core/base/errors';
import { prefixRange } from '../../core/base/keyValue';
import { throwIfAborted } from '../../core/base/limiter';
import type { ShapeType } from '../../core/base/shape';
import { readKey } from '../../core/keyspace/readKey';
import { namespaceOfKey } from '../../core/kubernetes/registryObjects';
import { keyFromInput, prefixFromInput } from '../../report/keyInput';
import type { Capability, RunContext } from '../capability';
import { type ClusterChange, changeReport, noChange, refusedChange } from '../clusterChange';
import { Comparison, type ComparisonRequest } from '../compare/comparison';
import { argument, field, inputOf, required } from '../inputFields';
import { type ChangedCluster, writableCluster } from '../keys/changedCluster';
import { knownRegistries } from '../knownRegistries';
import type { Source } from '../source';
import { hasGap } from '../sourceGaps';
import { keyRestoration, readFormerState } from './keyRestoration';
import { keysRestoration, unlistedText } from './keysRestoration';
import { sidesOf } from './restoreSource';

const input = inputOf({
  key: required(
    argument(field.key(l10n.t('The key to restore. That of a Kubernetes namespace also selects everything in it.'))),
  ),
  prefix: field.flag(l10n.t('Restores all keys that begin with the key. An empty key selects EVERY key.')),
  from: field.source(
    l10n.t('The snapshot, write-ahead log or connection that has the keys. Without it, the history of the cluster.'),
  ),
  revision: field.count(
    l10n.t(
      'The revision to restore. Without it, a history or a log restores each deleted key as it was before its deletion.',
    ),
  ),
  onlyDeleted: field.flag(l10n.t('Overwrites no key that exists.')),
});

export const restoreCapability: Capability<'cluster', ShapeType<typeof input>, ClusterChange> = {
  title: l10n.t('Restore Keys'),
  description: l10n.t('Restores keys from an earlier revision, a snapshot or a write-ahead log. Newer keys stay.'),
  needs: 'cluster',
  effect: 'changes',
  input,
  run: async (target, { key: typed, prefix: isPrefix, from, revision, onlyDeleted }, context) => {
    const cluster = await writableCluster(target, context);
    const source = await sourceOf(cluster, from, context);
    const key = isPrefix ? prefixFromInput(typed) : keyFromInput(typed);
    const namespace = isPrefix ? undefined : namespaceOfKey(key);
    // The end of a history is the state that lacks the keys.
    const findsDeletedKeys = revision === undefined && (source === cluster || source.kind === 'wal');
    const request = {
      left: { connectionId: 'source', ...(revision !== undefined && { revision: BigInt(revision) }) },
      right: { connectionId: 'cluster' },
      prefix: namespace ? emptyBytes : key,
      ...(!isPrefix && { parts: [namespace ?? { key }] }),
      findsDeletedKeys,
    };
    const { list, searchedHistory } = await compare(cluster, source, request, context);
    const differences = list.listed.filter(({ kind }) => !onlyDeleted || kind === 'deleted');
    const notes = [
      unlistedText(list.unlisted),
      searchedHistory?.isComplete === false &&
        l10n.t('The search for deleted keys is incomplete: some can be missing.'),
      hasGap(source, 'unreadablePages') && l10n.t('The snapshot is corrupted: keys can be missing or outdated.'),
    ];
    const first = differences.find(({ kind }) => kind !== 'created');
    if (!first) {
      const reason = searchedHistory
        ? l10n.t(
            'No such key was deleted since revision {0} and is still missing. To restore former values, specify a revision.',
            String(searchedHistory.since),
          )
        : l10n.t('The source has no such keys that the cluster lacks or has changed.');
      // If the cluster lacks the keys, too, the user has not got what they asked for.
      const { count } = await cluster.store.range({ ...(isPrefix ? prefixRange(key) : { key }), countOnly: true });
      return (count > 0 ? noChange : refusedChange)(l10n.t('There is nothing to restore.'), reason, ...notes);
    }
    if (isPrefix || namespace) {
      return keysRestoration(cluster, source, { ...request, differences, notes }, context);
    }
    return keyRestoration(cluster, source, await readFormerState(source, first), await readKey(cluster.store, key));
  },
  report: change => changeReport(restoreCapability.title, change),
};

async function sourceOf(
  cluster: ChangedCluster,
  name: string | undefined,
  { openSource }: RunContext,
): Promise<Source> {
  if (name === undefined) {
    return cluster;
  }
  if (!openSource) {
    throw new EtcdscopeError('configuration.invalid', { reason: 'unknownConnection', connectionId: name });
  }
  const source = await openSource(name);
  await knownRegistries(source.reader).catch(() => undefined);
  return source;
}

async function compare(
  cluster: ChangedCluster,
  source: Source,
  request: ComparisonRequest,
  { signal }: RunContext,
): Promise<Comparison> {
  const { from, to } = sidesOf(cluster, source);
  const comparison = new Comparison(request, async id => (id === request.left.connectionId ? from : to).reader, {
    left: from.codec,
    right: to.codec,
  });
  const cancel = () => comparison.cancel();
  throwIfAborted(signal);
  signal?.addEventListener('abort', cancel);
  await comparison.run();
  signal?.removeEventListener('abort', cancel);
  const { state } = comparison;
  if (state.kind !== 'done') {
    const { code, facts } = state.kind === 'failed' ? state.error : new EtcdscopeError('cancelled');
    throw new EtcdscopeError(code, {
      ...facts,
      connectionId: (facts.side === 'left' ? source : cluster).configuration.id,
    });
  }
  return comparison;
}
