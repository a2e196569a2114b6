import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { errorAbout } from '#capabilities/errorAbout';
import { emptyBytes } from '#core/base/bytes';
import { EtcdscopeError, hasCode } from '#core/base/errors';
import type { KeyRange } from '#core/base/keyRange';
import { keyText } from '#core/keyspace/keyText';
import { isReadable, readablePrefixes } from '#core/keyspace/readableKeyspace';
import { keyScheme } from '#manifest/ids';
import { chooseCluster } from '../shared/dialogs/chooseConnection';
import { showQuickPick } from '../shared/dialogs/dialogs';
import { pickKey } from '../shared/keyPicker/keyPicker';
import type { Services } from '../shared/services';
import { selectedTarget } from '../shared/targets/commandTarget';
import { findKeyOrPrefix, isConnectionTarget, isKeyTarget, isPrefixTarget } from '../shared/targets/keyTarget';
import { targetFromUri } from '../shared/targets/keyUri';
import { rangeOfRow } from '../shared/targets/selectedRows';
import { scopeText } from '../shared/writeLists/rowNames';
import type { WatchScope } from './watchScope';

/**
 * Returns what to watch: the row that a command was called on, the key of an editor, or the prefix that the user
 * enters.
 */
export async function askScope(services: Services, target: unknown): Promise<WatchScope | undefined> {
  if (isKeyTarget(target)) {
    return { connectionId: target.connectionId, key: target.key };
  }
  if (isPrefixTarget(target)) {
    return { connectionId: target.connectionId, prefix: target.prefix };
  }
  if (isConnectionTarget(target)) {
    return { connectionId: target.connectionId, prefix: emptyBytes };
  }
  if (target instanceof vscode.Uri && target.scheme === keyScheme) {
    const { connectionId, key } = targetFromUri(target);
    return { connectionId, key };
  }
  const connection = await chooseCluster(services, undefined, l10n.t('Watch'));
  const text = connection && keyText(suggestedPrefix(services, connection.configuration.id));
  return connection && pickKey(services, connection.configuration, { title: l10n.t('Watch'), text, use: 'watch' });
}

/** Returns the prefix or key of the selected row in the etcd view; otherwise, the key of the active editor. */
function suggestedPrefix(services: Services, connectionId: string): Uint8Array {
  const target = selectedTarget(services);
  if (target?.connectionId !== connectionId) {
    return emptyBytes;
  }
  return findKeyOrPrefix(target) ?? emptyBytes;
}

/** Milliseconds to wait for the permissions of the user. During an outage, a watch can be started without them. */
const patience = 2000;

const maxOffered = 100;

/**
 * Returns the scope if the user can read all of it. Otherwise, asks for a part that the user can read, because etcd
 * rejects a watch on a range with a key that the user cannot read. Undefined if the user closed the list.
 * @throws EtcdscopeError Any error of connecting; `auth.permissionDenied` if the user can read no part of the scope.
 */
export async function askReadableScope(services: Services, scope: WatchScope): Promise<WatchScope | undefined> {
  const { connectionId } = scope;
  const range = rangeOfRow(scope);
  const parts = await readableParts(services, connectionId);
  if (!parts || isReadable(range, parts)) {
    return scope;
  }
  const prefixes = readablePrefixes(range, parts, maxOffered);
  if (prefixes.length === 0) {
    throw errorAbout(new EtcdscopeError('auth.permissionDenied'), scope);
  }
  const items = prefixes
    .map(prefix => scopeOf(connectionId, prefix))
    .map(readable => ({ label: scopeText(readable), iconPath: new vscode.ThemeIcon('eye'), scope: readable }));
  const picked = await showQuickPick(items, {
    title: l10n.t('Watch {0}', scopeText(scope)),
    placeHolder: l10n.t('Choose the keys to watch: you do not have permission to read all of them'),
  });
  return picked?.scope;
}

async function readableParts({ connections, log }: Services, connectionId: string) {
  await connections.reader(connectionId);
  try {
    return await connections.find(connectionId)?.source?.readable?.parts({ signal: AbortSignal.timeout(patience) });
  } catch (error) {
    if (!hasCode(error, 'cancelled')) {
      log.error('Reading the permissions of a user', error);
    }
    return undefined;
  }
}

function scopeOf(connectionId: string, { key, rangeEnd }: KeyRange): WatchScope {
  return rangeEnd === undefined ? { connectionId, key } : { connectionId, prefix: key };
}
