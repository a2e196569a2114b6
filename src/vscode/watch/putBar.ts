import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import type { ClusterChange } from '#capabilities/clusterChange';
import { errorAbout } from '#capabilities/errorAbout';
import type { ChangedCluster } from '#capabilities/keys/shared/changedCluster';
import { keyWrite } from '#capabilities/keys/shared/putCapability';
import { parseTimeToLive } from '#capabilities/keys/shared/timeToLive';
import type { ClusterSource } from '#capabilities/source';
import type { WriteReview } from '#capabilities/values/shared/reviewWrites';
import { bytesFromText, equalBytes } from '#core/base/bytes';
import { EtcdscopeError, hasCode, isOutage, throwIfAborted } from '#core/base/errors';
import type { KeyValue } from '#core/base/keyValue';
import { keyText } from '#core/keyspace/keyText';
import { readKey } from '#core/keyspace/readKey';
import { registryOfKey } from '#core/kubernetes/registryPath';
import { commands } from '#manifest/commands';
import { type FillView, maxKeyLength, type PutDraft, type PutNote, type PutResult } from '#protocol/watch';
import { errorSummary } from '#report/errors/errorSentences';
import { keyFromInput } from '#report/keyInput';
import { numberText } from '#report/messageText';
import type { Services } from '../shared/services';
import { confirmAndApply } from '../shared/writes/confirmAndApply';
import { clusterToChange, requireSameCluster } from '../shared/writes/confirmChange';
import { confirmObjection } from '../shared/writes/confirmObjection';
import type { RecentWrite } from '../shared/writes/recentWrites';
import { editableText, type Obstacle } from './editableText';
import { bytesOfScope, type WatchScope } from './watchScope';

/** The state of a key that the bar has shown or written. Only this state is replaced without a question. */
interface Base {
  readonly key: Uint8Array;
  /** 0n if the key did not exist. */
  readonly modRevision: bigint;
  readonly cluster: Pick<ClusterSource, 'configuration' | 'generation'>;
}

/**
 * The bar of a watch that writes one key. Its text is only in memory, so that it outlasts a hidden tab but no window.
 */
export class PutBar {
  /** What the page has last reported. */
  draft: PutDraft;
  /**
   * The base of the draft, and the newest one. The page only knows their ids, so it cannot claim to have shown a key.
   */
  private readonly bases = new Map<number, Base>();
  private nextBaseId = 0;
  private lastWrite: RecentWrite | undefined;
  private isWriting = false;

  constructor(
    private readonly services: Services,
    private readonly scope: WatchScope,
  ) {
    this.draft = { key: keyField(bytesOfScope(scope)), value: '', ttl: '', isEdited: false };
  }

  /**
   * Reads the current state of a key, and returns what the bar shows of it. Does not connect.
   * @throws EtcdscopeError `connection.closed`, `cancelled`, and the errors of reading.
   */
  async fill(key: Uint8Array, signal: AbortSignal): Promise<FillView> {
    const { connectionId } = this.scope;
    const source = this.services.connections.find(connectionId)?.source;
    if (source?.kind !== 'cluster') {
      throw new EtcdscopeError('connection.closed', { connectionId });
    }
    const current = await readKey(source.store, key, { signal });
    throwIfAborted(signal);
    const empty = { key: keyField(key), value: '' };
    if (!current) {
      const note = { text: l10n.t('This key does not exist. Put creates it.') };
      return { ...empty, base: this.addBase(source, key, 0n), note };
    }
    const content = editableText(current, source.store.etcdPrefixes);
    if ('obstacle' in content) {
      return { ...empty, note: { text: obstacleText(content.obstacle), offer: 'open' } };
    }
    const base = this.addBase(source, key, current.modRevision);
    return { ...empty, value: content.text, base, note: { text: filledText(current) } };
  }

  /**
   * Writes a draft, after the questions that it requires. Returns what was done, or why nothing was written.
   * @throws EtcdscopeError `key.invalid`, `key.conflict` if the key changes during a question, and the errors of any
   * write.
   */
  async put(draft: PutDraft): Promise<PutResult> {
    if (this.isWriting) {
      return refusal(l10n.t('Nothing was written: the previous put has not finished.'));
    }
    if (draft.ttl.trim() !== '' && parseTimeToLive(draft.ttl) === undefined) {
      return refusal(l10n.t('Nothing was written: enter a time to live such as 30s or 2h, or leave it empty.'));
    }
    const key = keyFromInput(draft.key);
    this.isWriting = true;
    try {
      return await this.write(key, draft);
    } catch (error) {
      if (hasCode(error, 'cancelled')) {
        return declined();
      }
      throw errorAbout(error, { connectionId: this.scope.connectionId, key });
    } finally {
      this.isWriting = false;
    }
  }

  /** Undoes the last put of this bar, if there is one. The command reports its outcome. */
  async undo(): Promise<void> {
    if (this.lastWrite) {
      await vscode.commands.executeCommand(commands.undoLastChange, this.lastWrite);
    }
  }

  private async write(key: Uint8Array, draft: PutDraft): Promise<PutResult> {
    let plan: Awaited<ReturnType<PutBar['plan']>>;
    try {
      plan = await this.plan(key, draft);
    } catch (error) {
      if (!isOutage(error)) {
        throw error;
      }
      return refusal(l10n.t('Nothing was written: {0}. Put again when the watch is live.', errorSummary(error)));
    }
    const { cluster, base, before, change } = plan;
    if (!change.apply && !change.override) {
      return { note: { text: change.question, isProblem: change.isRefused } };
    }
    const isExpected = (before?.modRevision ?? 0n) === (base?.modRevision ?? 0n);
    const isOutdated = base !== undefined && !isExpected;
    // The field begins with the prefix, which the user may have forgotten to complete.
    const isOnlyPrefix = base === undefined && 'prefix' in this.scope && equalBytes(key, this.scope.prefix);
    const outcome = await confirmAndApply(this.services, cluster, change, {
      skipsDialog: isExpected && !isOnlyPrefix && registryOfKey(key, cluster.etcdPrefixes) === undefined,
      intro: isOutdated ? [l10n.t('⚠ This key was changed or deleted since the bar showed its value.')] : [],
      isQuiet: true,
    });
    if (!outcome?.write) {
      return declined();
    }
    this.lastWrite = outcome.write;
    const note: PutNote = { text: [outcome.sentence, outcome.note].filter(Boolean).join(' '), offer: 'undo' };
    return { base: this.addBase(cluster, key, outcome.write.revision), note };
  }

  private async plan(key: Uint8Array, draft: PutDraft) {
    const cluster = await clusterToChange(this.services, this.scope.connectionId, [{ key }]);
    const base = await this.checkedBase(draft, key);
    const before = await readKey(cluster.store, key);
    return { cluster, base, before, change: await planPut(cluster, key, draft, before) };
  }

  /**
   * Returns the base of a draft; undefined if it has none for this key.
   * @throws EtcdscopeError as `requireSameCluster`. The base is then removed, so that the next put asks instead.
   */
  private async checkedBase({ base: id }: PutDraft, key: Uint8Array): Promise<Base | undefined> {
    const base = id === undefined ? undefined : this.bases.get(id);
    if (!base || !equalBytes(base.key, key)) {
      return undefined;
    }
    try {
      await requireSameCluster(this.services.connections, base.cluster);
      return base;
    } catch (error) {
      this.bases.clear();
      throw error;
    }
  }

  /** Returns the id of a new base. */
  private addBase({ configuration, generation }: Base['cluster'], key: Uint8Array, modRevision: bigint): number {
    for (const id of this.bases.keys()) {
      if (id !== this.draft.base) {
        this.bases.delete(id);
      }
    }
    this.bases.set(this.nextBaseId, { key, modRevision, cluster: { configuration, generation } });
    return this.nextBaseId++;
  }
}

function planPut(
  cluster: ChangedCluster,
  key: Uint8Array,
  { value, ttl }: PutDraft,
  before: KeyValue | undefined,
): Promise<ClusterChange> {
  const { configuration } = cluster;
  const interactive = {
    confirmObjection: (review: WriteReview) => confirmObjection(configuration, key, review),
  };
  const seconds = parseTimeToLive(ttl ?? '');
  const lease = seconds === undefined ? undefined : { seconds };
  return keyWrite(cluster, key, bytesFromText(value), { before, lease, interactive }, {});
}

/**
 * Returns a key as its field shows it. One that is too long is omitted, because its beginning would be a different key.
 */
function keyField(key: Uint8Array): string {
  const text = keyText(key);
  return text.length > maxKeyLength ? '' : text;
}

function refusal(text: string): PutResult {
  return { note: { text, isProblem: true } };
}

function declined(): PutResult {
  return { note: { text: l10n.t('Nothing was written.') } };
}

function filledText({ modRevision, lease }: KeyValue): string {
  const revision = numberText(modRevision);
  return lease === 0n
    ? l10n.t('Value of revision {0}.', revision)
    : l10n.t('Value of revision {0}. The key keeps its lease unless you enter a time to live.', revision);
}

function obstacleText(obstacle: Obstacle): string {
  switch (obstacle) {
    case 'object':
      return l10n.t('Kubernetes objects open in an editor.');
    case 'tooLarge':
      return l10n.t('The value is not shown here, because it is too large.');
    case 'notPlainText':
      return l10n.t('The value is not shown here, because this field cannot keep all of its bytes.');
    case 'secret':
      return l10n.t('The value is not shown here, because it may be secret.');
  }
}
