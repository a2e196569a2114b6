import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { decrypting } from '#capabilities/encryption/shared/decrypting';
import { isPartlyReadable } from '#capabilities/sourceGaps';
import { yieldIfDue } from '#core/base/eventLoop';
import { ObjectText } from '#core/formats/objectText';
import { type ObjectUser, objectUsers } from '#core/inspection/objectUsers';
import { decodeValue } from '#core/values/decodeValue';
import { renderInThread } from '#core/values/textThread';
import { quoted } from '#report/keyInput';
import { withCancellableProgress } from '../../shared/dialogs/dialogs';
import type { Services } from '../../shared/services';
import type { KeyTarget } from '../../shared/targets/keyTarget';
import { uriFromKey } from '../../shared/targets/keyUri';
import { objectSettings } from '../../shared/values/objectSettings';
import { usersText } from './usersText';

export interface FoundUsers {
  readonly text: string;
  readonly revision: bigint;
  readonly locations: vscode.Location[];
}

/** Maximum number of calls of KMS plugins. With KMS v1, each value takes one. */
const maxPluginCalls = 200;
/** Maximum number of places in one object. */
const maxPlaces = 20;

/** Reads all objects of a cluster, with progress, and returns the fields that refer to one. */
export async function findUsers(services: Services, target: KeyTarget, signal?: AbortSignal): Promise<FoundUsers> {
  const { connectionId, revision } = target;
  const reader = await services.connections.reader(connectionId);
  const title = l10n.t('Searching for references to {0}', quoted(target.key));
  const found = await withCancellableProgress(
    title,
    (report, signal) => {
      const decrypt = decrypting(services, connectionId, signal, maxPluginCalls);
      return objectUsers(reader, target.key, {
        revision,
        signal,
        onProgress: share => report({ share }),
        open: (key, value) => decrypt({ key, value }),
      });
    },
    signal,
  );
  const locations: vscode.Location[] = [];
  for (const user of found.users) {
    await yieldIfDue();
    locations.push(...(await locationsIn(user, target)));
  }
  const isPartial = reader.isIncomplete === true || isPartlyReadable(services.connections.find(connectionId)?.source);
  return { text: usersText(found, isPartial), revision: found.revision, locations };
}

/** Finds the fields in the text in which the object opens. */
async function locationsIn({ key, value, paths }: ObjectUser, { connectionId, revision }: KeyTarget) {
  const { language, hideManagedFields } = objectSettings();
  const text = new ObjectText(await renderInThread(decodeValue(key, value), language, { hideManagedFields }));
  const uri = uriFromKey({ connectionId, key }, { revision });
  return paths.slice(0, maxPlaces).map(path => {
    const { line, start, end } = text.placeOf(path);
    return new vscode.Location(uri, new vscode.Range(line, start, line, end));
  });
}
