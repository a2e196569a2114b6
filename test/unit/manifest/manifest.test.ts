import assert from 'node:assert/strict';
import { existsSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { commands } from '#manifest/commands';
import { generateManifest, generateTexts, type MenuItem } from '#manifest/generateManifest';
import { extensionId, keyScheme, settings, views } from '#manifest/ids';
import { repositoryRoot } from '#test/support/repositoryRoot';

interface Manifest {
  readonly name: string;
  readonly publisher: string;
  readonly activationEvents: readonly string[];
  readonly icon: string;
  readonly main: string;
  readonly contributes: {
    readonly commands: readonly { readonly command: string; readonly title: string }[];
    readonly menus: Readonly<Record<string, readonly MenuItem[]>>;
    readonly views: Readonly<Record<string, readonly { readonly id: string; readonly icon?: string }[]>>;
    readonly configuration: {
      readonly properties: Readonly<Record<string, { readonly order?: number; readonly scope?: string }>>;
    };
    readonly resourceLabelFormatters: readonly { readonly scheme: string }[];
  };
}

const manifestText = readFileSync(join(repositoryRoot, 'package.json'), 'utf8');
const manifest = JSON.parse(manifestText) as Manifest;
const texts = JSON.parse(readFileSync(join(repositoryRoot, 'package.nls.json'), 'utf8')) as Record<string, string>;
const contributed = manifest.contributes;

function textOf(title: string): string {
  return texts[title.replaceAll('%', '')] ?? title;
}

describe('manifest', () => {
  it('is what `npm run generate:manifest` makes of the list of commands', async () => {
    assert.deepEqual(manifest, await generateManifest(manifest));
    assert.deepEqual(texts, generateTexts(texts));
  });

  it('declares the views, the scheme and the identity that the code knows', () => {
    assert.deepEqual(
      Object.values(contributed.views).flatMap(list => list.map(view => view.id)),
      Object.values(views),
    );
    assert.deepEqual(
      contributed.resourceLabelFormatters.map(formatter => formatter.scheme),
      [keyScheme],
    );
    assert.ok(manifest.activationEvents.includes(`onFileSystem:${keyScheme}`));
    assert.equal(`${manifest.publisher}.${manifest.name}`, extensionId);
  });

  it('declares exactly the settings that the code knows', () => {
    const { section, ...names } = settings;
    assert.deepEqual(
      Object.keys(contributed.configuration.properties).sort(),
      Object.values(names)
        .map(name => `${section}.${name}`)
        .sort(),
    );
  });

  it('takes connections, and the limits that a health report judges by, from no workspace', () => {
    for (const name of [settings.connections, settings.healthThresholds]) {
      assert.equal(contributed.configuration.properties[`${settings.section}.${name}`]?.scope, 'machine', name);
    }
  });

  it('has a text for every placeholder, and no text without one', () => {
    const used = new Set([...manifestText.matchAll(/%([\w.]+)%/g)].map(match => match[1]));
    assert.deepEqual([...used].sort(), Object.keys(texts).sort());
  });

  it('has titles without three dots, and without the category', () => {
    for (const { command, title } of contributed.commands) {
      assert.doesNotMatch(textOf(title), /\.\.\.|etcd:/, command);
    }
  });

  it('hides from the palette what only a row can start', () => {
    const hidden = (contributed.menus.commandPalette ?? []).filter(item => item.when === 'false');
    for (const id of [commands.refresh, commands.copyKey, commands.openKey]) {
      assert.ok(
        hidden.some(item => item.command === id),
        id,
      );
    }
  });

  it('keeps what destroys out of the inline icons', () => {
    for (const item of Object.values(contributed.menus).flat()) {
      if (/delete|remove/i.test(item.command ?? '')) {
        assert.doesNotMatch(item.group ?? '', /^(inline|navigation)/, item.command);
      }
    }
  });

  it('leaves the top of the Explorer menu to what opens any file', () => {
    const items =
      contributed.menus['explorer/context']?.toSorted((a, b) => `${a.group}`.localeCompare(`${b.group}`)) ?? [];
    assert.deepEqual(
      items.map(item => [item.command, item.group]),
      [
        // SQLite's files end in .db as well. VS Code's own groups are navigation, 2_workspace, 3_compare, 4_search, ….
        [commands.openSnapshot, '3_etcd@1'],
        [commands.showSnapshotStatus, '3_etcd@2'],
        [commands.openLog, '3_etcd@3'],
        [commands.diagnose, '3_etcd@4'],
        [commands.compareFolder, '3_etcd@5'],
      ],
    );
  });

  it('names only commands that exist in its links, and in the events that complete a step of the walkthrough', () => {
    const declared = new Set(contributed.commands.map(({ command }) => command));
    const all = [manifestText, ...Object.values(texts)].join('\n');
    const named = [...all.matchAll(/(?:onCommand:|command:(?:toSide:)?)(etcdscope\.\w+)/g)].map(([, id = '']) => id);
    assert.ok(named.includes(commands.openSample));
    assert.deepEqual(
      named.filter(id => !declared.has(id)),
      [],
    );
  });

  it('refers to pictures that exist', () => {
    for (const [, path] of manifestText.matchAll(/"(media\/[^"]+\.(?:svg|png))"/g)) {
      assert.ok(path && existsSync(join(repositoryRoot, path)), path);
    }
  });

  it('has breakpoints bind to what runs', () => {
    const { configurations } = JSON.parse(readFileSync(join(repositoryRoot, '.vscode/launch.json'), 'utf8')) as {
      readonly configurations: readonly { readonly type: string; readonly outFiles: readonly string[] }[];
    };
    for (const { type, outFiles } of configurations) {
      // The debugger searches these files only for source maps. The end of such a pattern is a regular expression but
      // for `*.`.
      const names = outFiles.map(pattern => new RegExp(`^${basename(pattern).replace('*.', '.*\\.')}$`));
      const runs = type === 'extensionHost' ? basename(manifest.main) : 'any.test.js';
      assert.ok(
        names.some(name => name.test(runs)),
        `${runs} in ${outFiles}`,
      );
    }
  });
});
