import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { contextKeys } from '#manifest/ids';
import { submenus as declaredSubmenus } from '#test/support/declaredCommands';
import { assertGolden } from '#test/support/goldenFile';
import { repositoryRoot } from '#test/support/repositoryRoot';

interface MenuItem {
  readonly command?: string;
  readonly submenu?: string;
  readonly when?: string;
  readonly group: string;
}

const read = (name: string) => JSON.parse(readFileSync(join(repositoryRoot, name), 'utf8'));
const { commands, submenus, menus } = read('package.json').contributes as {
  readonly commands: readonly { readonly command: string; readonly title: string }[];
  readonly submenus: readonly { readonly id: string; readonly label: string }[];
  readonly menus: Readonly<Record<string, readonly MenuItem[]>>;
};
const texts = read('package.nls.json') as Readonly<Record<string, string>>;

/** Behind the tokens of a row: all connections are without anything of Kubernetes; several rows are selected. */
const isPlain = ' (plain)';
const isOneOfSeveral = ' (several)';

/** Evaluates the part of `when` clauses that rows use: comparisons joined by `&&`, and `!(…)`. */
function applies(when: string | undefined, view: string, viewItem: string): boolean {
  return (when?.split(' && ') ?? []).every(term => {
    if (term === `!${contextKeys.onlyPlainKeyspaces}`) {
      return !viewItem.endsWith(isPlain);
    }
    if (term.endsWith('listMultiSelection')) {
      return viewItem.endsWith(isOneOfSeveral) === !term.startsWith('!');
    }
    const [, isNegated, name, pattern] = /^(!\()?(view ==|viewItem =~) (.+?)\)?$/.exec(term) ?? [];
    assert.ok(name && pattern, `unknown term ${term}`);
    const holds = name === 'view ==' ? view === pattern : new RegExp(pattern.replace(/^\/|\/$/g, '')).test(viewItem);
    return holds === (isNegated === undefined);
  });
}

/** The titles that a right click on a row shows, with `-` between groups, in the order of VS Code. */
function menuOf(view: string, viewItem: string, menu = 'view/item/context'): readonly string[] {
  const entries = (menus[menu] ?? [])
    .filter(({ group, when }) => !group.startsWith('inline') && applies(when, view, viewItem))
    .filter(({ submenu }) => submenu === undefined || menuOf(view, viewItem, submenu).length > 0)
    .map(({ command, submenu, group }) => {
      const [name = '', order = '0'] = group.split('@');
      const named =
        commands.find(each => each.command === command)?.title ?? submenus.find(({ id }) => id === submenu)?.label;
      const title = named?.replaceAll('%', '') ?? '';
      return { name, order: Number(order), title: texts[title] ?? title };
    })
    .sort((a, b) => a.name.localeCompare(b.name) || a.order - b.order || a.title.localeCompare(b.title));
  return entries.flatMap(({ name, title }, index) =>
    index > 0 && entries[index - 1]?.name !== name ? ['-', title] : [title],
  );
}

/** The tokens are those of `contextValue` in src/vscode/browse. */
const rows = [
  'connection live connected writable',
  'connection live connected writable (plain)',
  'connection live disconnected writable',
  'connection live connected past',
  'connection live connected kine',
  'connection snapshot connected',
  'connection snapshot connected log',
  'prefix writable live',
  'prefix',
  'prefix writable live kubernetes table',
  'key writable live kubernetes',
  'key writable live kubernetes healthy',
  'key writable live (plain)',
  'key live',
  'key',
  'key former',
  'prefix live former (plain)',
  'key writable live (several)',
  'prefix writable live (several)',
  'key former (several)',
];

const entriesOf = (row: string, menu?: string) =>
  menuOf('etcdscope.keyspace', row, menu).filter(title => title !== '-');

describe('the context menu of a row', () => {
  it('has the commands that rowMenus.md lists', () => {
    const sections = rows.map(row => {
      const titles = menuOf('etcdscope.keyspace', row).join(' · ');
      const inner = submenus.flatMap(({ id, label }) => {
        const entries = entriesOf(row, id);
        return entries.length > 0 ? [`\n${texts[label.replaceAll('%', '')]} ▸ ${entries.join(' · ')}\n`] : [];
      });
      return `## ${row}\n\n- ${titles.replaceAll(' · - · ', '\n- ')}\n${inner.join('')}`;
    });
    const head = '# The context menu of each kind of row\n\nMade by `rowMenus.test.ts`. Each line is a group.\n';
    assertGolden('test/unit/manifest/rowMenus.md', [head, ...sections].join('\n'));
  });

  it('has at most 13 entries, and so has each submenu', () => {
    for (const row of rows) {
      for (const menu of [undefined, ...submenus.map(({ id }) => id)]) {
        const entries = entriesOf(row, menu);
        assert.ok(entries.length <= 13, `${row}: ${entries.join(' · ')}`);
      }
    }
  });

  it('has each command in one submenu at most, where journeys look for it', () => {
    const titles = declaredSubmenus.flatMap(({ titles }) => [...new Set(titles)]);
    assert.deepEqual(titles, [...new Set(titles)]);
  });
});
