import * as l10n from '@vscode/l10n';
import { EtcdscopeError } from '#core/base/errors';
import type { ShapeType } from '#core/base/shape';
import { readKey } from '#core/keyspace/readKey';
import { keyFromInput, prefixFromInput, quoted } from '#report/keyInput';
import { type Capability, field, inputOf } from '../capability';
import { type ClusterChange, changeReport, noChange, refusedChange } from '../clusterChange';
import { optionName } from '../commandText';
import { nameField, namespaceFields, objectField } from '../nameFields';
import { findOption, refuseOptions } from '../refuseOptions';
import { listedDeletion } from './listedDeletion';
import { writableCluster } from './shared/changedCluster';
import { keyDeletion, prefixDeletion } from './shared/deletionChanges';
import { ifRevisionField, withCondition } from './writeCondition';

const input = inputOf({
  key: nameField('change', objectField().description),
  ...namespaceFields(),
  prefix: field.flag(l10n.t('Deletes all keys that begin with the key. An empty key selects EVERY key.')),
  keysFrom: {
    ...field.file(
      l10n.t('A file with one exact key in each line, as list and search -o name print them; - for a pipe.'),
    ),
    takesPipe: true,
  },
  ifRevision: ifRevisionField(),
});

export const deleteCapability: Capability<'cluster', ShapeType<typeof input>, ClusterChange> = {
  title: l10n.t('Delete Keys'),
  description: l10n.t('Deletes a key, all keys with a prefix, or the keys of a list.'),
  needs: 'cluster',
  effect: 'changes',
  changesKeys: true,
  hasPreviousValues: true,
  input,
  run: async (source, { key: typed, prefix, keysFrom, ifRevision }, context) => {
    refuseOptions({ prefix, keysFrom }, ['prefix', 'keysFrom'], findOption({ ifRevision }, ['ifRevision']));
    const cluster = await writableCluster(source, context);
    if (keysFrom !== undefined && typed === undefined && !prefix) {
      return listedDeletion(cluster, keysFrom, context);
    }
    if (keysFrom !== undefined || typed === undefined) {
      return refusedChange(
        l10n.t('Nothing was deleted: specify either a key or prefix, or {0}.', optionName('keysFrom')),
      );
    }
    if (prefix) {
      return prefixDeletion(cluster, prefixFromInput(typed));
    }
    const key = keyFromInput(typed);
    const current = await readKey(cluster.store, key);
    return withCondition(cluster, { key, current, revision: ifRevision }, guarded => {
      // kubectl fails for a missing object, and etcdctl succeeds for a missing key.
      if (!current && context.named?.kind === 'object') {
        throw new EtcdscopeError('key.notFound', { key: typed });
      }
      return current
        ? keyDeletion(guarded, current)
        : noChange(l10n.t('Nothing was deleted: {0} does not exist.', quoted(key)));
    });
  },
  report: change => changeReport(deleteCapability.title, change),
};
