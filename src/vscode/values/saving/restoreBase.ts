import type * as vscode from 'vscode';
import type { KeyValue } from '#core/base/keyValue';
import { describeAddress } from '#core/connections/connectionConfiguration';
import type { EtcdReader } from '#core/etcd/etcdReader';
import { readKey, readKeyAtRevision } from '#core/keyspace/readKey';
import { connectedCluster } from '../../shared/connections/connectedSource';
import { targetFromUri } from '../../shared/targets/keyUri';
import type { ExternalChange } from '../documentStates';
import { type DocumentSources, newDocument, renderKey } from '../opening/loadDocument';
import { type BaseRevision, toBaseRevision } from './baseRevision';
import { describeForm, type SavedBase } from './savedBases';

export interface RestoredBase {
  readonly base: BaseRevision;
  readonly externalChange: ExternalChange | undefined;
}

/**
 * Reads the state of a key that a text of an earlier window is based on. If etcd has compacted it, the base has its
 * revision but no value, so a save asks instead of merging.
 * @returns undefined if the cluster was restored or replaced, if the address of the connection was edited, or if the
 * key opens in a different form now.
 * @throws EtcdscopeError if the cluster cannot be read.
 */
export async function restoreBase(
  uri: vscode.Uri,
  saved: SavedBase,
  sources: DocumentSources,
): Promise<RestoredBase | undefined> {
  const { connectionId, key, entry } = targetFromUri(uri);
  const { store, generation, configuration } = await connectedCluster(sources.connections, connectionId);
  if (describeAddress(configuration) !== saved.address || !(await store.continues(saved.mark, { key }))) {
    return undefined;
  }
  const current = await readKey(store, key);
  const form = sources.forms.formOf(uri);
  const readBase = async (): Promise<BaseRevision | undefined> => {
    if (saved.revision === 0n) {
      return toBaseRevision({ generation, rendered: await newDocument(key, '', form, store.etcdPrefixes) });
    }
    const former = await findFormerState(store, key, saved, current);
    const shown = former ?? current;
    if (!shown) {
      return undefined;
    }
    const base = toBaseRevision({ ...(await renderKey(connectionId, shown, form, sources, { entry })), generation });
    if (!former) {
      return saved.revision < base.revision ? withoutValue(base, saved.revision) : undefined;
    }
    return saved.valueDigest === undefined || saved.valueDigest === base.valueDigest ? base : undefined;
  };
  const base = await readBase();
  return base?.facts && describeForm(base.facts) === saved.form
    ? { base, externalChange: describeChange(saved.revision, current) }
    : undefined;
}

/**
 * A value can be read at each revision until the next write of its key. Its own revision is often compacted long before
 * that.
 */
async function findFormerState(
  store: EtcdReader,
  key: Uint8Array,
  saved: SavedBase,
  current: KeyValue | undefined,
): Promise<KeyValue | undefined> {
  if (current && current.modRevision <= saved.revision) {
    return current.modRevision === saved.revision ? current : undefined;
  }
  const beforeLastWrite = current ? [current.modRevision - 1n] : [];
  for (const revision of [saved.mark.revision, ...beforeLastWrite, saved.revision]) {
    const found = await readKeyAtRevision(store, key, { revision });
    if (typeof found === 'object' && found.modRevision === saved.revision) {
      return found;
    }
  }
  return undefined;
}

/**
 * Returns an earlier base of which only the revision is known. It is presumed to be like the current one in all other
 * facts.
 */
function withoutValue({ generation, size, facts }: BaseRevision, revision: bigint): BaseRevision {
  const keyValue = facts?.keyValue && { ...facts.keyValue, modRevision: revision };
  return { revision, generation, size, valueDigest: undefined, digest: '', facts: facts && { ...facts, keyValue } };
}

function describeChange(revision: bigint, current: KeyValue | undefined): ExternalChange | undefined {
  if (!current) {
    return revision === 0n ? undefined : { kind: 'deleted' };
  }
  return current.modRevision === revision
    ? undefined
    : { kind: 'changed', revision: current.modRevision, isRestored: false };
}
