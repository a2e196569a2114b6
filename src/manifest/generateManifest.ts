import { toolDefinitions } from '#agents/toolList';
import { commandList } from './commandList';
import type { CommandName } from './commands';
import { panels, twinSuffix } from './ids';
import { type CommandEntry, findPlaceInTable, keyspace, type MenuPlace, submenus } from './menuPlaces';
import { inPalette, userWords } from './paletteList';

export interface MenuItem {
  readonly command?: string;
  readonly submenu?: string;
  readonly when?: string;
  readonly group?: string;
}

const entries = (Object.entries(commandList) as [CommandName, CommandEntry][])
  .flatMap(([name, entry]): readonly (CommandEntry & { readonly name: string })[] => {
    const words = userWords[name];
    if (words === undefined) {
      return [{ ...entry, name, ...(!inPalette.includes(name) && { palette: false }) }];
    }
    const twin = { name: name + twinSuffix, title: `${entry.title} (${words})`, palette: entry.palette };
    return [{ ...entry, name, palette: false }, twin];
  })
  .map(entry => ({ ...entry, command: `etcdscope.${entry.name}` }));

/** The parts of `contributes` in package.json that are generated. */
export const contributions = {
  commands: entries.map(({ name, command, icon, capability }) => ({
    command,
    title: `%command.${name}%`,
    category: 'etcd',
    ...(icon && { icon: `$(${icon})` }),
    // VS Code ignores this field. Activation reads it here, so that it does not have to load the list.
    ...(capability && { capability }),
  })),
  keybindings: entries.flatMap(({ command, keybinding }) => (keybinding ? [{ command, ...keybinding }] : [])),
  submenus: Object.keys(submenus).map(name => ({ id: `etcdscope.${name}`, label: `%submenu.${name}%` })),
  menus: menuItems(),
};

function menuItems(): Readonly<Record<string, readonly MenuItem[]>> {
  const menus: Record<string, MenuItem[]> = {
    commandPalette: entries.flatMap(({ command, palette }) =>
      palette === undefined ? [] : [{ command, when: palette ? palette.join(' && ') : 'false' }],
    ),
  };
  const places: readonly (readonly [MenuItem, MenuPlace])[] = [
    ...entries.flatMap(({ command, menus = [] }) => menus.map(place => [{ command }, place] as const)),
    ...Object.entries(submenus).map(
      ([name, { group }]) => [{ submenu: `etcdscope.${name}` }, keyspace.row(group)] as const,
    ),
  ];
  const inTable = places.flatMap(([item, ofTree]) => {
    const place = findPlaceInTable(ofTree);
    return place ? [[item, place] as const] : [];
  });
  for (const [item, { menu, group, conditions }] of [...places, ...inTable]) {
    menus[menu] ??= [];
    menus[menu].push({ ...item, ...(conditions.length > 0 && { when: conditions.join(' && ') }), group });
  }
  return menus;
}

interface Manifest {
  readonly activationEvents: readonly string[];
  readonly contributes: object;
}

/**
 * Returns the content of package.json with the current commands, panels and tools for agents. Everything else in it is
 * written by hand.
 */
export async function generateManifest(manifest: Manifest): Promise<Manifest> {
  const languageModelTools = (await toolDefinitions()).map(({ name, title, description, inputSchema }) => ({
    name,
    displayName: title,
    toolReferenceName: name,
    canBeReferencedInPrompt: true,
    modelDescription: description,
    inputSchema,
  }));
  return {
    ...manifest,
    activationEvents: [
      ...manifest.activationEvents.filter(event => !event.startsWith('onWebviewPanel:')),
      ...Object.values(panels).map(panel => `onWebviewPanel:${panel}`),
    ],
    contributes: { ...manifest.contributes, ...contributions, languageModelTools },
  };
}

/** Returns the content of package.nls.json with the current titles of commands and submenus. */
export function generateTexts(texts: Readonly<Record<string, string>>): Readonly<Record<string, string>> {
  return Object.fromEntries([
    ...entries.map(({ name, title }) => [`command.${name}`, title]),
    ...Object.entries(submenus).map(([name, { label }]) => [`submenu.${name}`, label]),
    ...Object.entries(texts).filter(([key]) => !/^(command|submenu)\./.test(key)),
  ]);
}
