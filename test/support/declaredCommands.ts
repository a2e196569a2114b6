/** Where a user finds each command, according to package.json. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { contributions } from '#manifest/generateManifest';
import { twinSuffix } from '#manifest/ids';
import { repositoryRoot } from './repositoryRoot';

const read = (name: string) => JSON.parse(readFileSync(join(repositoryRoot, name), 'utf8'));
const contributes: typeof contributions = read('package.json').contributes;
const texts: Readonly<Record<string, string>> = read('package.nls.json');
const { menus } = contributes;
const textOf = (placeholder: string) => texts[placeholder.slice(1, -1)] ?? '';

export const declaredCommands = contributes.commands.map(({ command, title, category }) => ({
  command,
  category,
  title: textOf(title),
  /** When the palette offers it: always if undefined. */
  when: menus.commandPalette?.find(each => each.command === command)?.when,
}));

export const paletteCommands = declaredCommands.filter(({ when }) => when !== 'false');

export const submenus = contributes.submenus.map(({ id, label }) => ({
  label: textOf(label),
  titles: declaredCommands
    .filter(({ command }) => menus[id]?.some(each => each.command === command))
    .map(({ title }) => title),
}));

/**
 * Returns our command with a title or `Category: Title`, and its whole label in the palette if it is there. Returns
 * undefined for the commands of VS Code.
 */
export function taskOf(
  name: string,
): { readonly title: string; readonly paletteTitle: string | undefined } | undefined {
  const named = declaredCommands.filter(({ category, title }) => name === title || name === `${category}: ${title}`);
  const listed = paletteCommands.find(({ command }) =>
    named.some(each => each.command === command.replace(twinSuffix, '')),
  );
  return named[0] && { title: named[0].title, paletteTitle: listed && `${listed.category}: ${listed.title}` };
}
