import * as l10n from '@vscode/l10n';
import { shortened } from '../../../report/messageText';
import { showWarningMessage } from './dialogs';

/** The maximum number of files to name. */
const maxNamed = 5;

/** Says which files and folders an earlier window did not complete. */
export function reportUnwritten(paths: readonly string[]): void {
  const names = paths.slice(0, maxNamed).map(path => `'${shortened(path)}'`);
  void showWarningMessage(
    l10n.t(
      'Writing {0} was interrupted when its window ended. Nothing was saved: any file with this name is an older one.',
      names.join(', '),
    ),
  );
}
