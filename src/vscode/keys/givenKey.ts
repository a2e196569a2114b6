/** The key that a command was called for. */
import * as l10n from '@vscode/l10n';
import { EtcdscopeError } from '#core/base/errors';
import type { KeyValue } from '#core/base/keyValue';
import type { KeyspaceReader } from '#core/keyspace/keyspaceReader';
import { readKey } from '#core/keyspace/readKey';
import { quoted } from '#report/keyInput';
import { numberText } from '#report/messageText';
import { showInformationMessage } from '../shared/dialogs/dialogs';
import { givenTarget } from '../shared/targets/commandTarget';
import type { KeyTarget } from '../shared/targets/keyTarget';

/** Returns the key of a row or of the active editor. Says so if there is none. */
export function givenKey(row: unknown): KeyTarget | undefined {
  const target = givenTarget(row);
  if (!target) {
    void showInformationMessage(l10n.t('Open a key or select one in the etcd view first.'));
  }
  return target;
}

/** Like {@link givenKey}, but refuses a key at an earlier revision. */
export function keyToChange(row: unknown): KeyTarget | undefined {
  const target = givenKey(row);
  if (target?.revision === undefined) {
    return target;
  }
  const revision = numberText(target.revision);
  void showInformationMessage(
    l10n.t('This is the key at revision {0}. Earlier revisions cannot be changed.', revision),
  );
  return undefined;
}

/** @throws EtcdscopeError `key.notFound`, also as {@link requireSameKey} does. */
export async function existingKey(reader: KeyspaceReader, target: KeyTarget): Promise<KeyValue> {
  const { key, revision } = target;
  const found = await readKey(reader, key, revision === undefined ? {} : { revision });
  if (!found) {
    throw new EtcdscopeError('key.notFound', { key: quoted(key) });
  }
  requireSameKey(target, found);
  return found;
}

/** @throws EtcdscopeError `key.notFound` if the key of the target was deleted, and a different one has its name. */
export function requireSameKey({ key, createRevision }: KeyTarget, current: KeyValue): void {
  if (createRevision !== undefined && createRevision !== current.createRevision) {
    throw new EtcdscopeError('key.notFound', { key: quoted(key), reason: 'createdAgain' });
  }
}
