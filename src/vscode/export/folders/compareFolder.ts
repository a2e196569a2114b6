import { basename } from 'node:path';
import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { errorAbout } from '#capabilities/errorAbout';
import { emptyBytes } from '#core/base/bytes';
import { isCluster } from '#core/connections/connectionConfiguration';
import { findProject } from '#core/folders/projectFile';
import { commands } from '#manifest/commands';
import { shortenedKey } from '#report/keyInput';
import { shortened } from '#report/messageText';
import { connectionNamed } from '#sources/settings/connectionNamed';
import { chooseConnection } from '../../shared/dialogs/chooseConnection';
import {
  offerCommands,
  showQuickPick,
  showWarningMessage,
  withCancellableProgress,
} from '../../shared/dialogs/dialogs';
import { checkOnThisMachine } from '../../shared/dialogs/fileDialog';
import { ReviewPage } from '../../shared/review/reviewPage';
import type { Services } from '../../shared/services';
import { type FolderTarget, folderReview } from './folderReview';

/** Shows the drift of a folder of keys on the page Review Changes. */
export async function compareFolder(services: Services, uri: unknown): Promise<void> {
  if (!(uri instanceof vscode.Uri) || !checkOnThisMachine([uri])) {
    return;
  }
  const target = await chooseTarget(services, uri.fsPath);
  if (!target) {
    return;
  }
  const { connectionId } = target;
  const review = await withCancellableProgress(l10n.t('Comparing keys'), (report, signal) =>
    folderReview(services, target, { signal, progress: share => report({ share }) }),
  ).catch(error => {
    throw errorAbout(error, { connectionId, prefix: target.prefix ?? emptyBytes });
  });
  const heading = l10n.t('Review Changes');
  const title = `${shortened(basename(uri.fsPath))} ↔ ${shortened(review.keyspace.configuration.name)}`;
  // The page ends with its tab.
  void new ReviewPage(services, review, { name: 'review', connectionId, title, heading });
}

/** Asks for an environment of the repository, or else for a connection. */
async function chooseTarget(services: Services, folder: string): Promise<FolderTarget | undefined> {
  const title = l10n.t('Compare {0} with etcd', shortened(basename(folder)));
  const environments = [...((await findProject(folder))?.environments ?? [])];
  if (environments.length === 0) {
    const connection = await chooseConnection(services, undefined, { title, applies: isCluster });
    return connection && { folder, connectionId: connection.configuration.id };
  }
  const items = environments.map(([name, environment]) => ({
    label: shortened(name),
    description: `${shortened(environment.connection)} · ${shortenedKey(environment.prefix)}`,
    environment,
  }));
  const { environment } = (await showQuickPick(items, { title, placeHolder: l10n.t('Choose an environment') })) ?? {};
  const clusters = services.connections.all.filter(isCluster).map(({ configuration }) => configuration);
  const found = environment && connectionNamed(clusters, environment.connection);
  if (environment && !found) {
    await offerCommands(
      showWarningMessage,
      l10n.t("This environment requires one connection with the name '{0}'.", shortened(environment.connection)),
      [l10n.t('Add Connection…'), commands.addConnection],
    );
  }
  return found && { folder, connectionId: found.id, prefix: environment.prefix };
}
