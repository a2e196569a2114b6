import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { dirname, join, normalize, sep } from 'node:path';
import { repositoryRoot } from '../../support/repositoryRoot';

const base = ['src/core/base'];
const sources = [...base, 'src/core/keyspace', 'src/core/kubernetes'];
const judges = [...sources, 'src/core/etcd', 'src/core/snapshot'];
const belowHost = ['src/core', 'src/report', 'src/capabilities', 'src/sources', 'src/protocol', 'src/manifest'];
/** A page has neither Node nor the translations of `@vscode/l10n`. */
const forPages = [
  'src/protocol',
  'src/core/base/shape',
  ...['membersView', 'quantityText', 'reportView', 'sentences', 'timeText', 'verdict'].map(
    name => `src/report/${name}`,
  ),
];

/** What the files of a folder may import besides those of the same folder. Of several that match, the longest counts. */
const mayImport: Readonly<Record<string, readonly string[]>> = {
  'src/core/base': [],
  'src/core/keyspace': base,
  'src/core/kubernetes': base,
  'src/core/etcd': sources,
  'src/core/snapshot': sources,
  'src/core/changes': judges,
  'src/core/encryption': judges,
  'src/core/health': judges,
  'src/core/inspection': [...judges, 'src/core/encryption', 'src/core/health'],
  'src/core/operations': [...judges, 'src/core/encryption', 'src/core/health'],
  // Only index.ts, the public API, and lazy.ts are here.
  'src/core': ['src/core'],
  'src/report': ['src/core'],
  'src/capabilities': ['src/core', 'src/report'],
  'src/sources': ['src/core', 'src/report', 'src/capabilities'],
  'src/protocol': ['src/core', 'src/report'],
  'src/agents': ['src/core', 'src/report', 'src/capabilities', 'src/sources'],
  'src/cli': ['src/core', 'src/report', 'src/capabilities', 'src/sources', 'src/agents', 'package.json'],
  'src/host': belowHost,
  'src/manifest': ['src/agents/toolList'],
  // Features do not import each other; they share through host.
  'src/features/*': [...belowHost, 'src/host', 'src/agents'],
  src: ['src'],
  'media/ui': forPages,
  'media/*': [...forPages, 'media/ui'],
};

/** Packages that have one place in the code, so that one folder changes when they do. */
const importersOfPackage: Readonly<Record<string, readonly string[]>> = {
  vscode: ['src/extension.ts', 'src/host/', 'src/features/'],
  etcd3: ['src/core/etcd/'],
  '@grpc/grpc-js': ['src/core/etcd/'],
  commander: ['src/cli/'],
  '@modelcontextprotocol/server': ['src/cli/'],
  '@vscode/webview-ui-toolkit': ['media/ui/'],
};

interface Import {
  readonly from: string;
  readonly specifier: string;
  /** The imported file or folder, without an ending; absent for a package. */
  readonly to?: string;
  /** Gone once the code is compiled. */
  readonly isType: boolean;
}

const importStatement = /^(import|export) (type )?[^;'"]*?from '([^']+)';|^import '([^']+)';|\bimport\('([^']+)'\)/gm;

const imports = ['src', 'media'].flatMap(top =>
  readdirSync(join(repositoryRoot, top), { recursive: true, encoding: 'utf8' })
    .filter(name => name.endsWith('.ts'))
    .flatMap(name => importsOf(join(top, name).replaceAll(sep, '/'))),
);

function importsOf(from: string): readonly Import[] {
  const text = readFileSync(join(repositoryRoot, from), 'utf8');
  return [...text.matchAll(importStatement)].map(([, , type, statement, bare, dynamic]) => {
    const specifier = statement ?? bare ?? dynamic ?? '';
    const to = specifier.startsWith('.') ? normalize(join(dirname(from), specifier)).replaceAll(sep, '/') : undefined;
    return { from, specifier, ...(to && { to }), isType: type !== undefined || dynamic !== undefined };
  });
}

function folderOf(file: string): string {
  const parts = file.split('/');
  for (let length = parts.length; length > 0; length--) {
    const folder = parts.slice(0, length).join('/');
    const anyOf = [...parts.slice(0, length - 1), '*'].join('/');
    if (folder in mayImport || anyOf in mayImport) {
      return folder;
    }
  }
  throw new Error(`No rule for ${file}`);
}

const rulesFor = (folder: string) => mayImport[folder] ?? mayImport[`${dirname(folder)}/*`] ?? [];
const isIn = (file: string, folder: string) => file === folder || file.startsWith(`${folder}/`);
const described = ({ from, specifier }: Import) => `${from} imports ${specifier}`;

describe('the imports', () => {
  it('follow the layers', () => {
    const wrong = imports.filter(({ from, to }) => {
      const folder = folderOf(from);
      return to !== undefined && ![folder, ...rulesFor(folder)].some(permitted => isIn(to, permitted));
    });
    assert.deepEqual(wrong.map(described), []);
  });

  it('reach features only from extension.ts', () => {
    const importers = imports.filter(({ from, to = '' }) => isIn(to, 'src/features') && !isIn(from, 'src/features'));
    assert.deepEqual([...new Set(importers.map(({ from }) => from))], ['src/extension.ts']);
  });

  it('take only types from the list of commands, so that only All Tasks… loads it', () => {
    const wrong = imports.filter(
      ({ from, to = '', isType }) => to === 'src/manifest/commandList' && !isIn(from, 'src/manifest') && !isType,
    );
    assert.deepEqual(wrong.map(described), ['src/vscode/tasks/taskList.ts imports ../../manifest/commandList']);
  });

  it('keep each package in its place', () => {
    const wrong = imports.filter(({ from, specifier }) => {
      const places = importersOfPackage[specifier];
      return places && !places.some(place => from.startsWith(place));
    });
    assert.deepEqual(wrong.map(described), []);
  });

  it('have no circles, not even of types', () => {
    const files = new Set(imports.map(({ from }) => from));
    const next = new Map<string, string[]>();
    for (const { from, to } of imports) {
      const file = [`${to}.ts`, `${to}/index.ts`].find(name => files.has(name));
      if (file) {
        next.set(from, [...(next.get(from) ?? []), file]);
      }
    }
    const done = new Set<string>();
    const circles: string[] = [];
    const follow = (file: string, path: readonly string[]): void => {
      if (path.includes(file)) {
        circles.push([...path.slice(path.indexOf(file)), file].join(' → '));
      } else if (!done.has(file)) {
        for (const each of next.get(file) ?? []) {
          follow(each, [...path, file]);
        }
        done.add(file);
      }
    };
    for (const file of files) {
      follow(file, []);
    }
    assert.deepEqual(circles, []);
  });
});
