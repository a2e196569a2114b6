import * as l10n from '@vscode/l10n';
import { numberText } from './messageText';

/** Returns what all front ends say for `EtcdStore.onWillReplay`. */
export function longReplaySentence(revisions: number): string {
  return l10n.t(
    'Reading {0} revisions of history delays the writes of one member while it runs. On a cluster that is already slow, cancel this, save a snapshot, and read that instead.',
    numberText(revisions),
  );
}
