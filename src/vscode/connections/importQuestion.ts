import * as l10n from '@vscode/l10n';
import type { ChangeQuestion } from '#capabilities/clusterChange';
import { firstNames, firstTexts, nameText, numberText, quotedText, shortened } from '#report/messageText';
import type { ConnectionImport, SharedConnection } from '#sources/settings/connectionsFile';

/**
 * Fields that use no files or programs of this machine. The question points out every other field, including any that a
 * later version adds.
 */
const harmless: ReadonlySet<string> = new Set([
  'name',
  'endpoints',
  'username',
  'readOnly',
  'askBeforeFirstChange',
  'production',
  'label',
  'color',
  'group',
  'delimiter',
  'encryptionPolicy',
] satisfies (keyof SharedConnection)[]);

const maxListed = 10;

/**
 * Returns the question before an import. However long the file is, each kind of field that uses this machine is named.
 */
export function importQuestion({ added, taken, marked, problems }: ConnectionImport): ChangeQuestion {
  const section = (title: string, lines: readonly string[]) =>
    lines.length > 0 ? [{ title, items: lines.map(line => [line]) }] : [];
  const named = (names: readonly string[]) => (names.length > 0 ? [firstNames(names, maxListed, nameText)] : []);
  const uses = new Map<string, Set<string>>();
  for (const [field, value] of added.flatMap(Object.entries).filter(([name]) => !harmless.has(name))) {
    for (const [part, text] of typeof value === 'object' ? Object.entries(value) : [['', value]]) {
      // The names of plugins come from the file, so they are not used in the label.
      const path = part === '' || field === 'kmsPlugins' ? field : `${field}.${part}`;
      uses.set(path, (uses.get(path) ?? new Set<string>()).add(String(text)));
    }
  }
  const lineOf = ({ name, endpoints, username, production, readOnly }: SharedConnection) =>
    [
      `${nameText(name)}: ${firstNames(endpoints, 3, shortened)}`,
      username && l10n.t('user {0}', nameText(username)),
      production && l10n.t('production'),
      readOnly && l10n.t('read-only'),
    ]
      .filter(Boolean)
      .join(' · ');
  return {
    question: phraseQuestion(added.length),
    confirmLabel: l10n.t('Add'),
    consequences: [
      ...section(l10n.t('Consequences'), [
        l10n.t('Existing connections are not changed, and their passwords are not used.'),
      ]),
      ...section(l10n.t('Added'), firstTexts(added, maxListed, lineOf)),
      ...section(
        l10n.t('When you connect, these fields use your files or start programs. Add them only if you trust the file'),
        [...uses].map(([path, values]) => `${path} = ${firstNames([...values], 3, quotedText)}`),
      ),
      ...section(l10n.t('Marked as production or read-only, like your connection to the same endpoint'), named(marked)),
      ...section(l10n.t('Not imported, because the name is taken'), named(taken)),
      ...section(
        l10n.t('Not imported, because a field is not valid'),
        named(problems.flatMap(({ path, isIgnored }) => (isIgnored ? path : []))),
      ),
      ...section(
        l10n.t('Fields that are unknown or not valid, and are omitted'),
        named(problems.flatMap(({ path, isIgnored }) => (isIgnored ? [] : path))),
      ),
    ],
  };
}

function phraseQuestion(added: number): string {
  if (added === 0) {
    return l10n.t('Nothing was imported: the file has no new connection that can be used.');
  }
  if (added === 1) {
    return l10n.t('Add 1 connection?');
  }
  return l10n.t('Add {0} connections?', numberText(added));
}
