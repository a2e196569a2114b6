import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { contextKeys } from '../../../src/host/ids';
import { repositoryRoot } from '../../support/repositoryRoot';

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

/** What a user finds on each kind of row. The tokens are those of `contextValue` in features/keyspace. */
const expected: Readonly<Record<string, readonly string[]>> = {
  'connection live connected writable': [
    'Disconnect',
    '-',
    'Go to Key…',
    'Search Keys…',
    'Search Values…',
    'Browse at Revision…',
    'Show Member Dashboard',
    'Show Deleted Keys',
    'Recover Deleted Keys…',
    'Open as Folder',
    '-',
    'New Key…',
    'Import Keys…',
    '-',
    'Run Health Check',
    'Audit Encryption at Rest…',
    'Inspect',
    'Compare With…',
    'Save Snapshot…',
    'Free Space…',
    'Schedule Backups…',
    'Rotate Encryption Key…',
    '-',
    'Watch…',
    '-',
    'Export Keys…',
    'Copy Health Summary',
    'Export as YAML for kubectl apply…',
    'Copy to Connection…',
    '-',
    'Refresh',
    '-',
    'Edit Connection…',
    'Rename Connection…',
    'Set EncryptionConfiguration…',
    'Set KMS Plugin…',
    '-',
    'Remove Connection…',
  ],
  'connection live connected writable (plain)': [
    'Disconnect',
    '-',
    'Go to Key…',
    'Search Keys…',
    'Search Values…',
    'Browse at Revision…',
    'Show Member Dashboard',
    'Show Deleted Keys',
    'Recover Deleted Keys…',
    'Open as Folder',
    '-',
    'New Key…',
    'Import Keys…',
    '-',
    'Run Health Check',
    'Inspect',
    'Compare With…',
    'Save Snapshot…',
    'Free Space…',
    'Schedule Backups…',
    '-',
    'Watch…',
    '-',
    'Export Keys…',
    'Copy Health Summary',
    'Copy to Connection…',
    '-',
    'Refresh',
    '-',
    'Edit Connection…',
    'Rename Connection…',
    '-',
    'Remove Connection…',
  ],
  'connection live disconnected writable': [
    'Connect',
    '-',
    'Recover Deleted Keys…',
    '-',
    'Run Health Check',
    'Compare With…',
    'Free Space…',
    'Schedule Backups…',
    '-',
    'Edit Connection…',
    'Rename Connection…',
    'Set EncryptionConfiguration…',
    'Set KMS Plugin…',
    '-',
    'Remove Connection…',
  ],
  'connection live connected past': [
    'Disconnect',
    '-',
    'Go to Key…',
    'Search Keys…',
    'Search Values…',
    'Browse at Revision…',
    'Show Member Dashboard',
    'Back to Current Revision',
    'Show Deleted Keys',
    'Recover Deleted Keys…',
    'Open as Folder',
    '-',
    'Run Health Check',
    'Audit Encryption at Rest…',
    'Inspect',
    'Compare With…',
    'Save Snapshot…',
    'Free Space…',
    'Schedule Backups…',
    'Rotate Encryption Key…',
    '-',
    'Watch…',
    '-',
    'Export Keys…',
    'Copy Health Summary',
    'Export as YAML for kubectl apply…',
    'Copy to Connection…',
    '-',
    'Refresh',
    '-',
    'Edit Connection…',
    'Rename Connection…',
    'Set EncryptionConfiguration…',
    'Set KMS Plugin…',
    '-',
    'Remove Connection…',
  ],
  'connection snapshot connected': [
    'Open File Again',
    'Close File',
    '-',
    'Go to Key…',
    'Search Keys…',
    'Search Values…',
    'Browse at Revision…',
    'Show Deleted Keys',
    'Show Timeline',
    '-',
    'Audit Encryption at Rest…',
    'Inspect',
    'Compare With…',
    'Snapshot Status',
    'Restore Plan…',
    'Start Local Member…',
    '-',
    'Export Keys…',
    'Export as YAML for kubectl apply…',
    'Copy to Connection…',
    '-',
    'Set EncryptionConfiguration…',
    'Set KMS Plugin…',
  ],
  'connection snapshot connected log': [
    'Open File Again',
    'Close File',
    '-',
    'Go to Key…',
    'Search Keys…',
    'Search Values…',
    'Browse at Revision…',
    'Show Deleted Keys',
    'Show Timeline',
    '-',
    'Audit Encryption at Rest…',
    'Inspect',
    'Compare With…',
    '-',
    'Export Keys…',
    'Export as YAML for kubectl apply…',
    'Copy to Connection…',
    '-',
    'Set EncryptionConfiguration…',
    'Set KMS Plugin…',
  ],
  'prefix writable live': [
    'Search Keys…',
    'Search Values…',
    'Show Deleted Keys',
    'Open as Folder',
    '-',
    'New Key…',
    'Rename or Move…',
    'Duplicate…',
    '-',
    'Compare With…',
    '-',
    'Watch…',
    'Show Locks and Elections…',
    '-',
    'Copy Key',
    'Copy Name',
    'Copy as etcdctl Command…',
    'Export Keys…',
    'Export as YAML for kubectl apply…',
    'Copy to Connection…',
    '-',
    'Refresh',
    '-',
    'Delete Prefix…',
  ],
  prefix: [
    'Search Keys…',
    'Search Values…',
    'Show Deleted Keys',
    'Open as Folder',
    '-',
    'Compare With…',
    '-',
    'Copy Key',
    'Copy Name',
    'Copy as etcdctl Command…',
    'Export Keys…',
    'Export as YAML for kubectl apply…',
    'Copy to Connection…',
    '-',
    'Refresh',
  ],
  'key writable live': [
    'Open Key',
    'Open As…',
    'Show History…',
    'Show Raw Bytes at Rest',
    '-',
    'Rename or Move…',
    'Duplicate…',
    'Load Value from File…',
    'Set Time to Live…',
    '-',
    'Watch…',
    '-',
    'Copy Key',
    'Copy Name',
    'Copy Value',
    'Copy as etcdctl Command…',
    'Save Value to File…',
    'Export as YAML for kubectl apply…',
    'Copy to Connection…',
    '-',
    'Delete Key…',
  ],
  'key writable live (plain)': [
    'Open Key',
    'Open As…',
    'Show History…',
    '-',
    'Rename or Move…',
    'Duplicate…',
    'Load Value from File…',
    'Set Time to Live…',
    '-',
    'Watch…',
    '-',
    'Copy Key',
    'Copy Name',
    'Copy Value',
    'Copy as etcdctl Command…',
    'Save Value to File…',
    'Copy to Connection…',
    '-',
    'Delete Key…',
  ],
  'key live': [
    'Open Key',
    'Open As…',
    'Show History…',
    'Show Raw Bytes at Rest',
    '-',
    'Watch…',
    '-',
    'Copy Key',
    'Copy Name',
    'Copy Value',
    'Copy as etcdctl Command…',
    'Save Value to File…',
    'Export as YAML for kubectl apply…',
    'Copy to Connection…',
  ],
  key: [
    'Open Key',
    'Open As…',
    'Show History…',
    'Show Raw Bytes at Rest',
    '-',
    'Copy Key',
    'Copy Name',
    'Copy Value',
    'Copy as etcdctl Command…',
    'Save Value to File…',
    'Export as YAML for kubectl apply…',
    'Copy to Connection…',
  ],
  'key former': [
    'Open Key',
    'Open As…',
    'Show History…',
    'Show Raw Bytes at Rest',
    '-',
    'Restore…',
    '-',
    'Copy Key',
    'Copy Name',
    'Copy Value',
    'Copy as etcdctl Command…',
    'Save Value to File…',
    'Export as YAML for kubectl apply…',
    'Copy to Connection…',
  ],
  'prefix live former (plain)': [
    'Search Keys…',
    'Search Values…',
    'Show Deleted Keys',
    'Open as Folder',
    '-',
    'Restore…',
    '-',
    'Compare With…',
    '-',
    'Watch…',
    'Show Locks and Elections…',
    '-',
    'Copy Key',
    'Copy Name',
    'Copy as etcdctl Command…',
    'Export Keys…',
    'Copy to Connection…',
    '-',
    'Refresh',
  ],
  'key writable live (several)': [
    'Compare Selected',
    '-',
    'Watch…',
    '-',
    'Copy Key',
    'Copy Name',
    'Export Keys…',
    'Export as YAML for kubectl apply…',
    'Copy to Connection…',
    '-',
    'Delete Keys…',
  ],
  'prefix writable live (several)': [
    'Watch…',
    '-',
    'Copy Key',
    'Copy Name',
    'Export Keys…',
    'Export as YAML for kubectl apply…',
    'Copy to Connection…',
    '-',
    'Delete Keys…',
  ],
  'key former (several)': [
    'Restore…',
    '-',
    'Compare Selected',
    '-',
    'Copy Key',
    'Copy Name',
    'Export Keys…',
    'Export as YAML for kubectl apply…',
    'Copy to Connection…',
  ],
};

describe('the context menu of a row', () => {
  for (const [viewItem, titles] of Object.entries(expected)) {
    it(`of '${viewItem}' has its own commands only`, () => {
      assert.deepEqual(menuOf('etcdscope.keyspace', viewItem), titles);
    });
  }

  it('has the inspections in a menu of their own', () => {
    const inspections = (viewItem: string) => menuOf('etcdscope.keyspace', viewItem, 'etcdscope.inspect');
    const [space, leftovers, kubernetes, etcd] = [
      'Analyze Space…',
      'Find Leftovers…',
      'Check Kubernetes Upgrade…',
      'Check etcd Upgrade…',
    ];
    const expiring = ['-', 'Show Leases…', 'Show Locks and Elections…'];
    assert.deepEqual(inspections('connection live connected'), [space, leftovers, '-', kubernetes, etcd, ...expiring]);
    assert.deepEqual(inspections('connection live connected (plain)'), [space, '-', etcd, ...expiring]);
    assert.deepEqual(inspections('connection snapshot connected'), [space, leftovers, '-', kubernetes]);
  });
});
