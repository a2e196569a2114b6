import assert from 'node:assert/strict';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { dirname, join, normalize, sep } from 'node:path';
import { groupBy } from '#core/base/collections';
import { repositoryRoot } from '#test/support/repositoryRoot';

const base = ['src/core/base'];
const formats = [...base, 'src/core/protobuf', 'src/core/formats'];
const objects = [...formats, 'src/core/secrets', 'src/core/kubernetes'];
const sources = [...objects, 'src/core/values', 'src/core/keyspace'];
const judges = [...sources, 'src/core/etcd', 'src/core/snapshot', 'src/core/wal'];
const belowVsCode = ['src/core', 'src/report', 'src/capabilities', 'src/sources', 'src/protocol', 'src/manifest'];
/** A page has neither Node nor the translations of `@vscode/l10n`. */
const forPages = [
  'src/protocol',
  'src/core/base/collections',
  'src/core/base/shape',
  ...['buttons', 'membersView', 'quantityText', 'reportView', 'sentences', 'timeText', 'verdict'].map(
    name => `src/report/${name}`,
  ),
];

/**
 * What the files of a folder may import besides those of the same folder. Of several that match, the longest counts.
 */
const mayImport: Readonly<Record<string, readonly string[]>> = {
  'src/core/base': [],
  'src/core/keyspace': base,
  'src/core/protobuf': base,
  'src/core/formats': formats,
  'src/core/secrets': formats,
  'src/core/kubernetes': objects,
  'src/core/values': objects,
  'src/core/nodes': base,
  'src/core/etcd': sources,
  'src/core/snapshot': sources,
  'src/core/why': sources,
  'src/core/wal': [...sources, 'src/core/snapshot'],
  'src/core/rebuild': [...sources, 'src/core/snapshot', 'src/core/wal'],
  'src/core/folders': sources,
  'src/core/writes': judges,
  'src/core/restoration': [...judges, 'src/core/writes'],
  'src/core/connections': [...base, 'src/core/encryption'],
  'src/core/encryption': judges,
  'src/core/health': judges,
  'src/core/inspection': [...judges, 'src/core/encryption', 'src/core/health'],
  'src/core/operations': [...judges, 'src/core/nodes', 'src/core/encryption', 'src/core/health'],
  'src/core/diagnosis': [...judges, 'src/core/health', 'src/core/nodes', 'src/core/operations'],
  'src/core/repair': [...judges, 'src/core/health', 'src/core/nodes', 'src/core/diagnosis', 'package.json'],
  // Only index.ts, the public API, is here.
  'src/core': ['src/core'],
  'src/report': ['src/core'],
  'src/capabilities': ['src/core', 'src/report'],
  'src/sources': ['src/core', 'src/report', 'src/capabilities'],
  'src/protocol': ['src/core', 'src/report'],
  'src/agents': ['src/core', 'src/report', 'src/capabilities', 'src/sources'],
  'src/cli': ['src/core', 'src/report', 'src/capabilities', 'src/sources', 'src/agents', 'package.json'],
  'src/manifest': ['src/agents/toolList', 'src/capabilities'],
  'src/vscode/shared': belowVsCode,
  // Subjects do not import each other. They share through `shared`, and run each other's commands.
  'src/vscode/*': [...belowVsCode, 'src/vscode/shared', 'src/agents'],
  src: ['src', 'package.json'],
  'media/ui': forPages,
  'media/*': [...forPages, 'media/ui'],
};

/** These read and write the pages and indexes of a database file, which no other module should see. */
const mayEnterInternal: Readonly<Record<string, readonly string[]>> = {
  'src/core/snapshot': ['src/core/wal', 'src/core/rebuild'],
  'src/core/wal': ['src/core/rebuild'],
};

/** Packages that have one place in the code, so that one folder changes when they do. */
const importersOfPackage: Readonly<Record<string, readonly string[]>> = {
  vscode: ['src/extension.ts', 'src/vscode/'],
  etcd3: ['src/core/etcd/'],
  '@grpc/grpc-js': ['src/core/etcd/'],
  commander: ['src/cli/'],
  '@modelcontextprotocol/server': ['src/cli/'],
  '@vscode/webview-ui-toolkit': ['media/ui/'],
};

/** The subjects have the same name in every layer. `shared` is none. */
const subjects = readdirSync(join(repositoryRoot, 'src/vscode')).filter(name => name !== 'shared');

/**
 * The targets of `import()` besides the `index.ts` of each subject, by the reason for them. Each becomes a file of the
 * package.
 */
const loadedOnFirstUse = {
  gRPC: [
    'src/core/etcd/openEtcd',
    'src/core/etcd/detectTls',
    'src/core/etcd/kmsPlugin',
    'src/core/etcd/internal/historyReads',
    'src/core/etcd/internal/typedClients',
    'src/vscode/shared/connections/openClusterConnection',
  ],
  'the schema': [
    'src/capabilities/knownRegistries',
    'src/vscode/browse/favorites/liveFavorites',
    'src/vscode/browse/live/liveLevel',
    'src/vscode/shared/connections/firstChange',
  ],
  'other large packages': [
    'src/capabilities/encryption/shared',
    'src/cli/serveMcp',
    'src/core/formats/messagePack',
    'src/core/values/messageDocument',
    'src/core/formats/internal/messages/protoDescriptors',
    'src/core/formats/findBrokenText',
    'src/core/values/mergeText',
    'src/core/inspection/parseDump',
    'src/core/kubernetes/validation',
    'src/core/kubernetes/internal/validation/cel',
  ],
  'kinds of source': [
    'src/sources/backups',
    'src/sources/files/openSurvivingFiles',
    'src/sources/diagnostics',
    'src/sources/openFileSource',
    'src/sources/tunnels',
    'src/vscode/shared/connections/snapshot/openFileConnection',
  ],
  'the start of a command': [
    'src/capabilities/search/shared/resolveName',
    'src/capabilities/search/unknownLayout',
    'src/cli/applyInTerminal',
    'src/cli/program',
    'src/report/errors/plainSentence',
  ],
  'the time of `get` for one key': [
    'src/capabilities/browse/shared/objectTables',
    'src/capabilities/browse/watchObjectTable',
    'src/capabilities/browse/wideListing',
    'src/core/health/collectMembers',
    'src/core/health/clusterCondition',
  ],
  'the listing of keys, which activation does not need': ['src/vscode/browse/levelPages'],
  'more than 100 KB that activation does not wait for': [
    'src/vscode/browse/rows',
    'src/vscode/shared/afterActivation',
    'src/vscode/shared/facts/windowFacts',
    'src/vscode/shared/panels/reportTabs',
  ],
};

/** The one gate of all changes. It is the only file outside `core/etcd` that gets the writer of a source. */
const importersOfWriterKey = ['src/sources/protection/admitChange.ts'];

/**
 * The names with which code opens a store that can write, declares one, or runs a change without its question. After a
 * slash, they only name a file.
 */
const writingName = /(?<!\/)\b(openEtcd|EtcdStore|KineStore|ApplyContext|applyChanges|runPlan|runRepair)\b/g;

interface Import {
  readonly from: string;
  readonly specifier: string;
  /** The imported file or folder, without an ending; absent for a package. */
  readonly to?: string;
  /** Gone once the code is compiled. */
  readonly isType: boolean;
  readonly isDynamic: boolean;
}

const importStatement = /^(import|export) (type )?[^;'"]*?from '([^']+)';|^import '([^']+)';|\bimport\('([^']+)'\)/gm;

const imports = importsBelow('src', 'media');

function importsBelow(...tops: readonly string[]): readonly Import[] {
  return tops.flatMap(top =>
    readdirSync(join(repositoryRoot, top), { recursive: true, encoding: 'utf8' })
      .filter(name => name.endsWith('.ts'))
      .flatMap(name => importsOf(join(top, name).replaceAll(sep, '/'))),
  );
}

function importsOf(from: string): readonly Import[] {
  const text = readFileSync(join(repositoryRoot, from), 'utf8');
  return [...text.matchAll(importStatement)].map(([, , type, statement, bare, dynamic]) => {
    const specifier = statement ?? bare ?? dynamic ?? '';
    const to = resolveImport(from, specifier);
    return {
      from,
      specifier,
      ...(to && { to }),
      isType: type !== undefined || dynamic !== undefined,
      isDynamic: dynamic !== undefined,
    };
  });
}

/** Returns the imported file or folder, without an ending; undefined for a package. */
function resolveImport(from: string, specifier: string): string | undefined {
  if (specifier.startsWith('.')) {
    return normalize(join(dirname(from), specifier)).replaceAll(sep, '/');
  }
  if (!specifier.startsWith('#')) {
    return undefined;
  }
  const path = specifier.slice(1).replace(/\/index$/, '');
  return /^(media|test|package\.json)\b/.test(path) ? path : `src/${path}`;
}

/**
 * Returns a folder such as `src/core` or `test/unit`. All pages are one layer, and so are the entry points in `src`.
 */
function layerOf(path: string): string {
  const [top = '', second = ''] = path.split('/');
  const isFolder = top !== 'media' && existsSync(join(repositoryRoot, top, second)) && !second.includes('.');
  return isFolder ? `${top}/${second}` : top;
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

/** Returns undefined outside of `src/capabilities`, and for the files at its top, which are for all subjects. */
function subjectOf(path: string): string | undefined {
  const name = /^src\/capabilities\/([^/]+)/.exec(path)?.[1];
  return subjects.find(subject => subject === name);
}

function findCircles(edges: readonly (readonly [from: string, to: string])[]): readonly string[] {
  const edgesFrom = groupBy(edges, ([from]) => from);
  const done = new Set<string>();
  const circles = new Set<string>();
  const follow = (name: string, path: readonly string[]): void => {
    if (path.includes(name)) {
      circles.add([...path.slice(path.indexOf(name)), name].join(' → '));
    } else if (!done.has(name)) {
      for (const [, to] of edgesFrom.get(name) ?? []) {
        follow(to, [...path, name]);
      }
      done.add(name);
    }
  };
  for (const name of edgesFrom.keys()) {
    follow(name, []);
  }
  return [...circles];
}

describe('the imports', () => {
  it('follow the layers', () => {
    const wrong = imports.filter(({ from, to }) => {
      const folder = folderOf(from);
      return to !== undefined && ![folder, ...rulesFor(folder)].some(permitted => isIn(to, permitted));
    });
    assert.deepEqual(wrong.map(described), []);
  });

  it('are relative within a layer, and begin with # between layers', () => {
    const wrong = [...imports, ...importsBelow('test')].filter(
      ({ from, to, specifier }) => to !== undefined && specifier.startsWith('.') !== (layerOf(to) === layerOf(from)),
    );
    assert.deepEqual(wrong.map(described), []);
  });

  it('enter the folder `internal` only from the module that has it, and from the public API of all modules', () => {
    const wrong = imports.filter(({ from, to = '' }) => {
      const owner = /^(.*)\/internal(\/|$)/.exec(to)?.[1];
      if (owner === undefined || from === `${dirname(owner)}/index.ts`) {
        return false;
      }
      return ![owner, ...(mayEnterInternal[owner] ?? [])].some(folder => isIn(from, folder));
    });
    assert.deepEqual(wrong.map(described), []);
  });

  it('use each public file of core from outside its module', () => {
    const used = new Set(imports.flatMap(({ from, to = '' }) => (isIn(from, dirname(to)) ? [] : `${to}.ts`)));
    const files = readdirSync(join(repositoryRoot, 'src/core'), { recursive: true, encoding: 'utf8' })
      .map(name => `src/core/${name.replaceAll(sep, '/')}`)
      .filter(name => name.endsWith('.ts') && !name.includes('/internal/') && name !== 'src/core/index.ts');
    assert.deepEqual(
      files.filter(name => !used.has(name)),
      [],
      'Move these into `internal`.',
    );
  });

  it('reach a subject of VS Code only from extension.ts, through its register.ts', () => {
    const wrong = imports.filter(
      ({ from, to = '' }) =>
        isIn(to, 'src/vscode') &&
        !isIn(from, 'src/vscode') &&
        !(from === 'src/extension.ts' && /\/shared\/|\/register$/.test(to)),
    );
    assert.deepEqual(wrong.map(described), []);
  });

  it('take into VS Code only the index of the same subject of capabilities, and the shared folders', () => {
    const wrong = imports.filter(({ from, to = '' }) => {
      const subject = subjectOf(to);
      if (!isIn(from, 'src/vscode') || subject === undefined || isIn(to, `src/capabilities/${subject}/shared`)) {
        return false;
      }
      return to !== `src/capabilities/${subject}` || !isIn(from, `src/vscode/${subject}`);
    });
    assert.deepEqual(wrong.map(described), []);
  });

  it('have no circles between the subjects of capabilities', () => {
    const edges = imports.flatMap(({ from, to = '' }) => {
      const user = subjectOf(from);
      const used = subjectOf(to);
      return user && used && user !== used ? [[user, used] as const] : [];
    });
    assert.deepEqual(findCircles(edges), []);
  });

  it('give the writer of a source only to the gate that decides its protection', () => {
    const importers = imports.filter(
      ({ from, to }) => to === 'src/core/etcd/writerKey' && !isIn(from, 'src/core/etcd'),
    );
    assert.deepEqual(importers.map(({ from }) => from).sort(), importersOfWriterKey);
  });

  it('give VS Code no other way to write', () => {
    // The whole text is searched, because `import()` does not name what it takes.
    const files = new Set(importsBelow('src/vscode').map(({ from }) => from));
    const found = [...files].flatMap(file => {
      const names = new Set(readFileSync(join(repositoryRoot, file), 'utf8').match(writingName));
      return [...names].map(name => `${file}: ${name}`);
    });
    assert.deepEqual(found.sort(), [
      // It passes the function on, and gets a source back.
      'src/vscode/shared/connections/openClusterConnection.ts: openEtcd',
      'src/vscode/shared/writes/confirmChange.ts: ApplyContext',
    ]);
  });

  it('are dynamic only at the edges, not in the logic', () => {
    const targets = new Set(
      imports.flatMap(({ from, to, isDynamic }) => (isDynamic && to && isIn(from, 'src') ? to : [])),
    );
    const isEntry = (to: string) =>
      subjects.some(name => [`src/capabilities/${name}`, `src/vscode/${name}`].includes(to));
    assert.deepEqual([...targets].filter(to => !isEntry(to)).sort(), Object.values(loadedOnFirstUse).flat().sort());
  });

  it('take only types from the list of commands, so that only All Tasks… loads it', () => {
    const wrong = imports.filter(
      ({ from, to = '', isType }) => to === 'src/manifest/commandList' && !isIn(from, 'src/manifest') && !isType,
    );
    assert.deepEqual(wrong.map(described), ['src/vscode/tasks/taskList.ts imports #manifest/commandList']);
  });

  it('keep each package in its place', () => {
    const wrong = imports.filter(({ from, specifier }) => {
      const places = importersOfPackage[specifier];
      return places && !places.some(place => from.startsWith(place));
    });
    assert.deepEqual(wrong.map(described), []);
  });

  it('lead from no test in plain Node to vscode, which would stop the whole run', () => {
    const tests = importsBelow('test/unit', 'test/integration', 'test/controlPlane', 'test/nodes', 'test/kine');
    const reached = new Set(tests.flatMap(({ to, isType }) => (isType ? [] : (to ?? []))));
    const wrong: Import[] = [];
    for (const file of reached) {
      for (const each of imports.filter(
        ({ from, isType }) => !isType && (from === `${file}.ts` || from === `${file}/index.ts`),
      )) {
        if (each.specifier === 'vscode') {
          wrong.push(each);
        }
        reached.add(each.to ?? file);
      }
    }
    assert.deepEqual(wrong.map(described), []);
  });

  it('have no circles, not even of types', () => {
    const files = new Set(imports.map(({ from }) => from));
    const edges = imports.flatMap(({ from, to }) => {
      const file = [`${to}.ts`, `${to}/index.ts`].find(name => files.has(name));
      return file ? [[from, file] as const] : [];
    });
    assert.deepEqual(findCircles(edges), []);
  });
});
