import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { type Disposable, DisposableStore } from '#core/base/disposable';
import { formatLeaseId } from '#core/base/keyValue';
import type { Lease } from '#core/etcd/leases';
import { commands } from '#manifest/commands';
import { durationText } from '#report/messageText';
import { StatusBarEntry } from '../../shared/dialogs/dialogs';
import type { Services } from '../../shared/services';
import type { DocumentStates } from '../documentStates';

/** Milliseconds between two reads of the lease, because other clients can keep it alive at any time. */
const readInterval = 10_000;
/** Milliseconds after which the read of a lease ends. */
const patience = 5000;
/** To the left of the entry about the document. */
const priority = 102;

/** Shows in the status bar when the key of the active document expires. */
export function showLeaseStatus({ connections, log }: Services, bases: DocumentStates): Disposable {
  const disposables = new DisposableStore();
  const entry = disposables.add(
    new StatusBarEntry('etcdscope.lease', l10n.t('etcd Lease'), vscode.StatusBarAlignment.Right, priority),
  );
  let followed: { readonly id: bigint; readonly connectionId: string } | undefined;
  let timer: NodeJS.Timeout | undefined;
  const read = async () => {
    const asked = followed;
    const store = asked && connections.find(asked.connectionId)?.source?.store;
    let lease: Lease | undefined;
    try {
      lease = asked && (await store?.leases.read(asked.id, { signal: AbortSignal.timeout(patience) }));
    } catch (error) {
      log.error('Reading the lease of a document', error);
    }
    if (asked !== followed) {
      return;
    }
    if (lease) {
      show(entry, lease);
    } else {
      entry.hide();
    }
    timer = asked && setTimeout(() => void read(), readInterval);
  };
  const update = () => {
    const uri = vscode.window.activeTextEditor?.document.uri;
    // The query names an earlier revision, or another form of the value.
    const lease = uri?.query === '' ? bases.shownBy(uri.toString())?.facts?.keyValue?.lease : undefined;
    const next = uri && lease ? { id: lease, connectionId: uri.authority } : undefined;
    if (next?.id !== followed?.id || next?.connectionId !== followed?.connectionId) {
      clearTimeout(timer);
      followed = next;
      void read();
    }
  };
  disposables.add(vscode.window.onDidChangeActiveTextEditor(update));
  disposables.add(bases.onDidChange(update));
  disposables.add({
    dispose: () => {
      followed = undefined;
      clearTimeout(timer);
    },
  });
  update();
  return disposables;
}

function show(entry: StatusBarEntry, { id, remaining, granted }: Lease): void {
  const time = durationText(remaining * 1000);
  entry.show({
    icon: 'watch',
    text: l10n.t('Expires in {0}', time),
    tooltip: l10n.t(
      'etcd deletes this key in {0}, unless a client renews lease {1} (TTL {2}). Click to change the time.',
      time,
      formatLeaseId(id),
      durationText(granted * 1000),
    ),
    command: { command: commands.setTimeToLive, title: l10n.t('Set Time to Live') },
  });
}
