/** The helpers with which commandList.ts says where a command appears. */

import type { CapabilityName } from '#capabilities/index';
import { type ContextKey, panels, views } from './ids';

export interface CommandEntry {
  readonly title: string;
  /** The name of one of VS Code's icons. */
  readonly icon?: string;
  /**
   * The conditions under which All Tasks… offers the command, and the Command Palette if paletteList.ts has it: by
   * default always, with `false` never.
   */
  readonly palette?: false | readonly string[];
  /** A capability that reads and requires no input. The command then needs no code: it shows the report in a tab. */
  readonly capability?: CapabilityName;
  readonly menus?: readonly MenuPlace[];
  readonly keybinding?: { readonly key: string; readonly mac?: string; readonly args?: string; readonly when: string };
}

export interface MenuPlace {
  readonly menu: string;
  /** The name of the group, and the position in it. */
  readonly group: `${string}@${number}`;
  /** The conditions for showing the command, which must all be true. */
  readonly conditions: readonly string[];
}

/** Words in the `contextValue` of a row. */
type RowToken =
  | 'changed'
  | 'connected'
  | 'connecting'
  | 'connection live connected'
  | 'connection live'
  | 'connection snapshot connected'
  | 'connection snapshot'
  | 'connection'
  | 'disconnected'
  | 'failed'
  | 'favorite'
  | 'former'
  | 'gone'
  | 'group'
  | 'healthy'
  | 'holder'
  | 'key'
  | 'kine'
  | 'kubernetes'
  | 'leased'
  | 'live'
  | 'log'
  | 'past'
  | 'plain'
  | 'prefix'
  | 'snapshot'
  | 'table'
  | 'tunneled'
  | 'writable';

/** Returns the condition that a row has one of these tokens. */
export const is = (...tokens: readonly RowToken[]) =>
  `viewItem =~ /\\b${tokens.length > 1 ? `(${tokens.join('|')})` : tokens[0]}\\b/`;
export const not = (condition: string) => (condition.includes(' ') ? `!(${condition})` : `!${condition}`);
export const isAmong = (documents: ContextKey) => `resource in ${documents}`;

function placeIn(menu: string, ...always: readonly string[]) {
  return (group: MenuPlace['group'], ...conditions: readonly string[]): MenuPlace => ({
    menu,
    group,
    conditions: [...always, ...conditions],
  });
}

function placesOf(view: string) {
  return {
    title: placeIn('view/title', `view == ${view}`),
    row: placeIn('view/item/context', `view == ${view}`),
    hasFocus: `focusedView == ${view} && listFocus && !inputFocus`,
  };
}

function placeInPage(panel: string, section: string, ...always: readonly string[]) {
  return placeIn('webview/context', `webviewId == '${panel}'`, `webviewSection == '${section}'`, ...always);
}

export const keyspace = placesOf(views.keyspace);
export const search = placesOf(views.search);
export const editorTitle = placeIn('editor/title');
export const editorTab = placeIn('editor/title/context');
export const explorer = placeIn('explorer/context');
export const member = placeInPage(panels.pages, 'member', 'isWritable');
export const watchedEvent = placeInPage(panels.watch, 'event');

/** Returns the place in the menu of a line of History, for the lines that have one of these actions. */
export function historyLine(group: MenuPlace['group'], ...actions: readonly string[]): MenuPlace {
  return placeInPage(panels.pages, 'write')(group, `lineActions =~ /\\b(${actions.join('|')})\\b/`);
}

/**
 * Returns the place in the menu of a table for an entry in the menu of the tree; undefined if no row of a key or a
 * directory has that entry. The page gives its rows the context that those of the tree have, so the conditions and the
 * submenus are the same.
 */
export function findPlaceInTable({ menu, group, conditions }: MenuPlace): MenuPlace | undefined {
  const ofTree = keyspace.row(group);
  const isInTree = menu === ofTree.menu && conditions[0] === ofTree.conditions[0] && !group.startsWith('inline');
  // The next condition names the kinds of row. A submenu has none.
  const isForKeys = /key|prefix/.test(conditions[1] ?? 'key');
  return isInTree && isForKeys
    ? placeIn('webview/context', `webviewId == '${panels.table}'`)(group, ...conditions)
    : undefined;
}

/** The submenus of the rows of the keyspace. VS Code omits one that has no entry for a row. */
export const submenus = {
  searchMenu: { label: 'Search', group: '1_open@1' },
  leaseMenu: { label: 'Lease', group: '3_edit@6' },
  checkMenu: { label: 'Check and Maintain', group: '5_more@1' },
  copyMenu: { label: 'Copy', group: '5_more@2' },
  transferMenu: { label: 'Export and Import', group: '5_more@3' },
  advancedMenu: { label: 'Advanced', group: '5_more@4' },
  connectionMenu: { label: 'Connection', group: '8_connection@1' },
} as const;

const placeInSubmenu = (name: keyof typeof submenus) => placeIn(`etcdscope.${name}`, `view == ${views.keyspace}`);
export const inSearch = placeInSubmenu('searchMenu');
export const inLease = placeInSubmenu('leaseMenu');
export const inCheck = placeInSubmenu('checkMenu');
export const inCopy = placeInSubmenu('copyMenu');
export const inTransfer = placeInSubmenu('transferMenu');
export const inConnection = placeInSubmenu('connectionMenu');
export const inAdvanced = placeInSubmenu('advancedMenu');
