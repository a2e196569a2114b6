import * as l10n from '@vscode/l10n';
import { confirmByTyping } from '../dialogs/confirmation';
import { keysText } from './objectDetailTexts';
import { type ChangeExtent, type ChangeTarget, textToType } from './typedConfirmation';

/**
 * Asks the user to type what {@link textToType} returns, because Enter alone confirms a dialog. Call this after the question of each command
 * that writes to a cluster. Returns true immediately if a click is enough, and false if the connection no longer exists.
 */
export async function confirmChange(
  title: string,
  configuration: ChangeTarget | undefined,
  extent: ChangeExtent = {},
): Promise<boolean> {
  if (!configuration) {
    return false;
  }
  const expected = textToType(configuration, extent);
  return expected === undefined || confirmByTyping({ title, prompt: promptOf(configuration, extent), expected });
}

function promptOf({ name, production }: ChangeTarget, extent: ChangeExtent): string {
  const { existingKeys = 0, deletedPrefix, isFromOtherCluster } = extent;
  if (isFromOtherCluster) {
    return l10n.t('These keys are from a different cluster. Type the name of the connection to write them to it.');
  }
  if (deletedPrefix) {
    return deletedPrefix.length === 0
      ? l10n.t('Type the name of the connection to delete its whole keyspace.')
      : l10n.t('Type the prefix to delete all of its keys on {0}.', name);
  }
  return production
    ? l10n.t('This is a production connection. Type its name to confirm.')
    : l10n.t('This changes {0}. Type the name of the connection to confirm.', keysText(existingKeys));
}
