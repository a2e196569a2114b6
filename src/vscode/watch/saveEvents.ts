import * as l10n from '@vscode/l10n';
import { throwIfAborted } from '../../core/base/errors';
import { yieldIfDue } from '../../core/base/yieldIfDue';
import { withCancellableProgress } from '../shared/dialogs/dialogs';
import { saveText } from '../shared/dialogs/saveText';

/** The number of lines between two progress reports. */
const linesAtOnce = 100;

export interface EventLines {
  readonly lines: AsyncIterable<string>;
  readonly count: number;
  /** The scope of the events, for the file name. */
  readonly name: string;
}

/**
 * Asks for a file, writes the lines to it and opens it. Does nothing if the user closes the dialog.
 * @throws EtcdscopeError `cancelled`; then nothing was written.
 */
export async function saveEvents({ lines, count, name }: EventLines): Promise<void> {
  const question = {
    title: l10n.t('Export Events'),
    name: `watch-${name}`,
    ending: 'jsonl',
    format: l10n.t('JSON lines'),
  };
  await saveText(question, () =>
    withCancellableProgress(l10n.t('Exporting events'), undefined, async (report, signal) => {
      const made: string[] = [];
      for await (const line of lines) {
        throwIfAborted(signal);
        made.push(line);
        await yieldIfDue();
        if (made.length % linesAtOnce === 0) {
          report({ share: made.length / count, step: l10n.t('Finding out what changed…') });
        }
      }
      return made.join('');
    }),
  );
}
