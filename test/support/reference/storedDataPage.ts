/** Generates docs/reference/stored-data.md from the catalog. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { type StoragePlace, storedFormats } from '#core/base/storedFormats';
import { repositoryRoot } from '../repositoryRoot';
import { joinPage } from './page';

const places: Readonly<Record<StoragePlace, readonly [title: string, introduction: string]>> = {
  settings: ['Settings', "These are in VS Code's `settings.json`. [Settings](settings.md) describes them."],
  secrets: ["VS Code's secret storage", 'The command line cannot read this storage.'],
  global: ["VS Code's state for all windows", ''],
  workspace: ["VS Code's state for each workspace", ''],
  editor: [
    'What VS Code restores with a window',
    'VS Code also keeps [unsaved texts](../threat-model.md#unsaved-changes).',
  ],
  extension: [
    'The folder of the extension',
    'VS Code gives the extension this folder, below `globalStorage`. It also has copies of the samples that you have opened.',
  ],
  cache: [
    'The cache folder',
    'These are private folders in `~/.cache/etcdscope`. After a crash, they show what was interrupted. The usual folder for temporary copies is\n`etcdscope-UID` in the temporary folder of the system. The command line also keeps a [code cache](../threat-model.md#the-code-cache), which no other build reads.',
  ],
  state: [
    'The state folder',
    'VS Code and the command line share these private folders in `~/.local/state/etcdscope`, or in `etcdscope` below `XDG_STATE_HOME`.\nEach record is a JSON file, and its name is a digest of what it is about. You can delete the records.',
  ],
  node: [
    'Nodes',
    'The journal is `/var/lib/etcdscope/journal`. A repair also leaves [other files](repair.md#files-on-the-nodes).',
  ],
  file: [
    'Files that you save',
    'etcdscope reads these files again. Snapshots, also those of a scheduled backup, are in the format of etcd.',
  ],
};

const introduction = `This page lists what etcdscope keeps after it has ended. Each format has a version, and data that names no version is version 1.

You can use two releases side by side, or go back to an earlier one, because a release does not erase what it does not understand:

| What a release finds | What it does |
|---|---|
| An unknown entry in a list, or an unknown field of an entry | It reads the rest, and keeps that entry or field when it saves. |
| A state of VS Code in a later version | It leaves that state alone, and saves its own under a second name. |
| A record or a note in a later version | It leaves the file alone. A new guided operation renames the note of an ended one. |
| A tab in a later version | It leaves the tab empty, and says why. |
| An export, a plan or connections in a later version | It refuses them, and asks you to update etcdscope. |
| The journal of a repair in a later version | It refuses the repair, and names the version of etcdscope that wrote the journal. |`;

export function createStoredDataPage(): string {
  const source = readFileSync(join(repositoryRoot, 'src/core/base/storedFormats.ts'), 'utf8');
  const comments = new Map(
    [...source.matchAll(/^ +'?([\w.-]+)'?: format\(.*?\), \/\/ (.+)$/gm)].map(([, name, text]) => [name, text]),
  );
  const contentOf = (name: string) => comments.get(name) ?? assert.fail(`Say in a comment what ${name} keeps.`);
  const sections = Object.entries(places).flatMap(([place, [title, text]]) => {
    const rows = Object.entries(storedFormats)
      .filter(([, format]) => format.place === place)
      .map(([name, { version }]) => `| \`${name}\` | ${version} | ${contentOf(name)} |`);
    return [`## ${title}`, text, ['| Format | Version | What is kept |', '|---|---|---|', ...rows].join('\n')];
  });
  return joinPage('Stored data', [introduction, ...sections]);
}
