/** Generates docs/reference/window-commands.md from the list of commands. */
import { presentItems } from '#core/base/collections';
import { commandList } from '#manifest/commandList';
import { type CommandEntry, type MenuPlace, submenus } from '#manifest/menuPlaces';
import { inPalette, userWords } from '#manifest/paletteList';
import { listGroups } from '#vscode/tasks/taskList';

const entries = Object.entries(commandList) as [string, CommandEntry][];

function nameMenu({ menu, conditions }: MenuPlace): string {
  const [first = ''] = conditions;
  const view = first.endsWith('search') ? 'search results' : 'tree';
  const submenu = Object.entries(submenus).find(([name]) => menu === `etcdscope.${name}`);
  const names: Readonly<Record<string, string>> = {
    'view/title': `above the ${view}`,
    'view/item/context': `row of the ${view}`,
    'editor/title': 'editor',
    'editor/title/context': 'editor',
    'explorer/context': 'Explorer',
    'webview/context': 'row of a page',
  };
  return submenu ? `row of the tree › ${submenu[1].label}` : (names[menu] ?? menu);
}

function describeCommand(name: string, { title, menus = [] }: CommandEntry): string {
  const isInPalette = inPalette.some(each => each === name) || name in userWords;
  const places = new Set(presentItems([isInPalette && 'Command Palette', ...menus.map(nameMenu)]));
  return `| ${title} | ${[...places].join(', ')} | \`${name}\` |`;
}

function describeKey(key: string): string {
  return key.replaceAll(/\b\w/g, letter => letter.toUpperCase());
}

export function createWindowCommandsPage(): string {
  const head = '| Command | Also in | ID |\n|---|---|---|';
  const groups = listGroups().map(([label, words]) => {
    const tasks = Object.keys(words).flatMap(own =>
      entries.filter(([name, { palette }]) => name === own && palette !== false),
    );
    return [`## ${label}\n`, head, ...tasks.map(each => describeCommand(...each))];
  });
  const inMenus = entries.filter(([, { palette, menus }]) => palette === false && menus !== undefined);
  const shortcuts = entries.flatMap(([, { title, keybinding }]) => {
    const { key, mac = key, when } = keybinding ?? {};
    const view = when?.includes('search') ? 'The search results' : 'The tree';
    return key && mac ? `| ${view} | ${describeKey(key)} | ${describeKey(mac)} | ${title} |` : [];
  });
  const parts = [
    ['# Commands and shortcuts of VS Code'],
    [
      '**etcd: All Tasks…** in the Command Palette offers each command of these groups while it applies. To give a command a shortcut of your own, put `etcdscope.` before its ID.',
    ],
    ['## Keyboard shortcuts\n', '| In | Keys | On macOS | Command |\n|---|---|---|---|', ...shortcuts],
    ['The [table](browse.md#keyboard-shortcuts) and [Review Changes](plans.md#review-changes) have their own keys.'],
    ...groups,
    ['## Only in menus\n', head.replace('Also in', 'In'), ...inMenus.map(each => describeCommand(...each))],
  ];
  return `${parts.map(lines => lines.join('\n')).join('\n\n')}\n`;
}
