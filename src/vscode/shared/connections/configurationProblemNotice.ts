import * as l10n from '@vscode/l10n';
import { commands } from '#manifest/commands';
import { numberText } from '#report/messageText';
import type { ConfigurationProblem } from '#sources/settings/connectionEntry';
import { connectionProblemSentence } from '#sources/settings/connectionProblemSentence';
import type { ParsedConnections } from '#sources/settings/parseConnections';
import { offerCommands, showWarningMessage } from '../dialogs/dialogs';

/** Reports problems in the setting when there are new ones, with a button that opens the settings. */
export class ConfigurationProblemNotice {
  private shown: readonly string[] = [];

  /** Does not wait for the user. */
  update({ problems }: ParsedConnections): void {
    // Removing a connection changes the numbers of those after it.
    const texts = problems.map(problem => JSON.stringify(problem).replace(/\[\d+\]/, '[]'));
    if (texts.some(text => !this.shown.includes(text))) {
      void this.show(problems);
    }
    this.shown = texts;
  }

  private async show(problems: readonly ConfigurationProblem[]): Promise<void> {
    // The most serious problem only. Correcting it brings up the next one.
    const problem = problems.find(({ isIgnored }) => isIgnored) ?? problems[0];
    if (problem === undefined) {
      return;
    }
    const others = problems.length - 1;
    const sentence =
      others === 0
        ? connectionProblemSentence(problem)
        : `${connectionProblemSentence(problem)} ${l10n.t('Further problems: {0}.', numberText(others))}`;
    await offerCommands(showWarningMessage, sentence, [l10n.t('Open Settings'), commands.openSettings]);
  }
}
