import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { type ConnectionColor, connectionColors } from '#core/connections/connectionConfiguration';
import { numberText } from '#report/messageText';
import { askChoice, askText, askTrimmedText } from './quickInputs';
import { type Answer, mapAnswer, type StepPlace } from './stepSequence';

/** The inputs for single fields of a connection. */

/**
 * Asks for the name of a connection.
 * @param otherNames The names of the other connections.
 */
export function askName(place: StepPlace, current: string, otherNames: readonly string[]): Promise<Answer<string>> {
  return askTrimmedText({
    ...place,
    value: current,
    prompt: l10n.t('The name shown in the view'),
    placeholder: l10n.t('staging'),
    validate: value => {
      const name = value.trim();
      if (name === '') {
        return l10n.t('Enter a name.');
      }
      return otherNames.includes(name) ? l10n.t('Another connection has this name.') : undefined;
    },
  });
}

/** Asks for a user name. The answer is empty for no user. */
export function askUsername(place: StepPlace, current: string): Promise<Answer<string>> {
  return askTrimmedText({
    ...place,
    value: current,
    prompt: l10n.t(
      'The user name. Leave empty if the cluster does not use authentication. You are asked for the password when connecting.',
    ),
    placeholder: 'root',
  });
}

export function askLabel(place: StepPlace, current: string): Promise<Answer<string>> {
  const maxLength = 24;
  return askTrimmedText({
    ...place,
    value: current,
    prompt: l10n.t('A short word to show next to the name. Leave empty for none.'),
    placeholder: l10n.t('staging'),
    validate: value =>
      value.trim().length > maxLength ? l10n.t('Use {0} characters at most.', numberText(maxLength)) : undefined,
  });
}

/** Asks for a color. The answer is undefined for the default color. */
export async function askColor(
  place: StepPlace,
  current: ConnectionColor | undefined,
): Promise<Answer<{ readonly color: ConnectionColor | undefined }>> {
  const names: Readonly<Record<ConnectionColor, string>> = {
    red: l10n.t('Red'),
    orange: l10n.t('Orange'),
    yellow: l10n.t('Yellow'),
    green: l10n.t('Green'),
    blue: l10n.t('Blue'),
    purple: l10n.t('Purple'),
  };
  const answer = await askChoice<ConnectionColor | 'none'>({
    ...place,
    placeholder: l10n.t('Color of the icon in the view'),
    active: current ?? 'none',
    choices: [
      { label: l10n.t('Default'), description: l10n.t('Red for production, none otherwise'), value: 'none' },
      ...connectionColors.map(color => ({
        label: names[color],
        iconPath: new vscode.ThemeIcon('circle-filled', new vscode.ThemeColor(`charts.${color}`)),
        value: color,
      })),
    ],
  });
  return mapAnswer(answer, color => ({ color: color === 'none' ? undefined : color }));
}

type DelimiterKind = 'common' | 'own' | 'flat';

/** Asks for a delimiter. The answer is undefined for the delimiter in the settings, and empty for a flat list. */
export async function askDelimiter(
  place: StepPlace,
  current: string | undefined,
): Promise<Answer<{ readonly delimiter: string | undefined }>> {
  const kind = await askChoice<DelimiterKind>({
    ...place,
    placeholder: l10n.t('Choose how keys are split into levels'),
    active: classifyDelimiter(current),
    choices: [
      { label: l10n.t('As in the Settings'), description: 'etcdscope.delimiter', value: 'common' },
      { label: l10n.t('Custom Delimiter…'), description: current || undefined, value: 'own' },
      { label: l10n.t('No Levels'), description: l10n.t('A flat list of keys'), value: 'flat' },
    ],
  });
  if (kind === undefined || kind === 'back') {
    return kind;
  }
  if (kind.value !== 'own') {
    return { value: { delimiter: kind.value === 'flat' ? '' : undefined } };
  }
  const maxLength = 16;
  const answer = await askText({
    ...place,
    value: current ?? '',
    prompt: l10n.t('One or more characters. Separate several delimiters with spaces.'),
    placeholder: '/',
    validate: value =>
      value === '' || value.length > maxLength ? l10n.t('Use 1 to {0} characters.', numberText(maxLength)) : undefined,
  });
  return mapAnswer(answer, delimiter => ({ delimiter }));
}

function classifyDelimiter(delimiter: string | undefined): DelimiterKind {
  if (delimiter === undefined) {
    return 'common';
  }
  return delimiter === '' ? 'flat' : 'own';
}
