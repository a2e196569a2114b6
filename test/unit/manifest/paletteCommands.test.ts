import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { commandList } from '#manifest/commandList';
import { type CommandName, commands } from '#manifest/commands';
import { contextKeys } from '#manifest/ids';
import type { CommandEntry } from '#manifest/menuPlaces';
import { inPalette } from '#manifest/paletteList';
import { declaredCommands, paletteCommands, taskOf } from '#test/support/declaredCommands';
import { repositoryRoot } from '#test/support/repositoryRoot';
import { offeredTasks } from '#vscode/tasks/taskList';

/** Evaluates what `when` clauses of the palette consist of: `&&` and `!`. */
function holds(when: string, context: readonly string[]): boolean {
  return when
    .split(' && ')
    .every(term => (term.startsWith('!') ? !context.includes(term.slice(1)) : context.includes(term)));
}

function palette(...context: readonly string[]): readonly string[] {
  return paletteCommands.filter(({ when }) => when === undefined || holds(when, context)).map(({ title }) => title);
}

const allTasks = (context: Readonly<Record<string, unknown>>) =>
  offeredTasks(declaredCommands, name => context[name]).flatMap(({ tasks }) => tasks);

/** The first group of each match in the files of some folders, with the name of the file. */
function matchesIn(folders: readonly string[], pattern: RegExp): readonly (readonly [string, string])[] {
  return folders.flatMap(folder =>
    readdirSync(join(repositoryRoot, folder), { recursive: true, encoding: 'utf8' })
      .filter(name => /\.(ts|md)$/.test(name))
      .flatMap(name =>
        [...readFileSync(join(repositoryRoot, folder, name), 'utf8').matchAll(pattern)].map(
          ([, found = '']) => [found, name] as const,
        ),
      ),
  );
}

describe('the command palette', () => {
  it('has at most 21 commands; the others are in All Tasks…', () => {
    assert.ok(paletteCommands.length <= 21, `${paletteCommands.length} commands`);
  });

  it('is a part of at most 120 commands', () => {
    assert.ok(declaredCommands.length <= 120, `${declaredCommands.length} commands`);
  });

  it('finds each task by the words of users, before the first connection too', () => {
    const meant = {
      backup: 'Save Snapshot…',
      restore: 'Restore Plan…',
      undelete: 'History…',
      'what changed': 'History…',
      'who changed': 'History…',
      members: 'Show Members',
      quota: 'Free Space…',
      'disk full': 'Free Space…',
      secret: 'Audit Encryption at Rest…',
    };
    const titles = palette(contextKeys.noConnections, contextKeys.noSnapshots);
    const tasks = allTasks({ [contextKeys.noConnections]: true, [contextKeys.noSnapshots]: true });
    for (const [typed, title] of Object.entries(meant)) {
      assert.ok(
        titles.some(each => each.startsWith(title) && each.toLowerCase().includes(typed)),
        typed,
      );
      assert.ok(
        tasks.some(each => each.title === title && `${title.toLowerCase()} ${each.words}`.includes(typed)),
        typed,
      );
    }
  });

  it('has the commissioned tasks', () => {
    for (const word of ['health check', 'members', 'audit', 'table', 'watch', 'put', 'delete key']) {
      assert.ok(
        palette().some(title => title.toLowerCase().includes(word)),
        word,
      );
    }
  });

  it('finds the basics of an etcd without Kubernetes', () => {
    for (const word of ['lease', 'user', 'compact', 'defragment']) {
      assert.ok(
        palette(contextKeys.onlyPlainKeyspaces).some(title => title.toLowerCase().includes(word)),
        word,
      );
    }
  });

  // VS Code puts the most recently used match first.
  it('has only one match for "delete key"', () => {
    assert.deepEqual(
      palette().filter(title => /delete.* key/i.test(title)),
      ['Delete Key…'],
    );
  });

  it('omits what only makes sense with Kubernetes for an etcd without it', () => {
    const isOfKubernetes = (title: string) => /Encryption|Kubernetes|Leftovers/.test(title);
    assert.ok(palette().some(isOfKubernetes));
    assert.deepEqual(palette(contextKeys.onlyPlainKeyspaces).filter(isOfKubernetes), []);
  });
});

describe('All Tasks…', () => {
  const offered = (context: Readonly<Record<string, unknown>>) => allTasks(context).map(({ command }) => command);

  it('has every command that the palette leaves to it, once', () => {
    const everything = {
      ...Object.fromEntries(Object.values(contextKeys).map(key => [key, ['etcd://a/b']])),
      resource: 'etcd://a/b',
      resourceScheme: 'etcd',
    };
    for (const [name, { palette }] of Object.entries(commandList) as [CommandName, CommandEntry][]) {
      if (palette === false || name === 'allTasks' || inPalette.includes(name)) {
        continue;
      }
      const conditions = palette || [];
      const context = {
        ...everything,
        ...Object.fromEntries(conditions.map(each => [each.replace('!', ''), !each.startsWith('!')])),
      };
      assert.equal(offered(context).filter(id => id === commands[name]).length, 1, name);
    }
  });

  it('finds History… by each name that its parts had', () => {
    const { words = '' } = allTasks({}).find(({ title }) => title === 'History…') ?? {};
    for (const name of [
      'What Changed',
      'Show History',
      'Show Deleted',
      'Browse at Revision',
      'Between Two States',
      'Last Changes',
    ]) {
      assert.ok(words.includes(name.toLowerCase()), name);
    }
  });

  it('omits what does not apply to the active editor or to the views', () => {
    const context = { resource: 'file:///a', resourceScheme: 'file', [contextKeys.managedDocuments]: ['etcd://a/b'] };
    const ids = offered({ ...context, [contextKeys.noSnapshots]: true });
    assert.ok(ids.includes(commands.compact));
    for (const name of ['openAs', 'toggleManagedFields', 'replaceValues', 'closeSnapshot', 'copyKey'] as const) {
      assert.ok(!ids.includes(commands[name]), name);
    }
  });
});

describe('the titles of commands', () => {
  /** `etcd: Title` between quotes, backticks or asterisks. */
  const quoted = /['"`*](etcd(?:scope)?: [A-Z][^'"`*\n]*)['"`*]/g;

  it('exist if a test or a guide names them', () => {
    const named = matchesIn(['test/e2e', 'test/support/demo', 'docs'], quoted);
    assert.ok(named.length > 50);
    assert.deepEqual(
      named.filter(([title]) => !taskOf(title)),
      [],
    );
  });

  it('are in the palette or in All Tasks… if a journey runs them', () => {
    const entries: readonly CommandEntry[] = Object.values(commandList);
    const isHidden = (title?: string) => entries.every(each => each.title !== title || each.palette === false);
    const run = matchesIn(['test/e2e'], /runCommand\([\w.()]+, '([^']+)'/g);
    assert.deepEqual(
      run.filter(([title]) => taskOf(title) && isHidden(taskOf(title)?.title)),
      [],
    );
  });

  it('are in the palette if a how-to guide says to run them without naming a menu', () => {
    const named = matchesIn(['docs/how-to'], /\brun\s+\*\*([^*:]+)\*\*/gi);
    assert.deepEqual(
      named.filter(([title]) => !taskOf(title)?.paletteTitle),
      [],
    );
  });

  it('are in the palette if the extension or a guide asks the user to run them', () => {
    assert.deepEqual(
      matchesIn(['src', 'media', 'docs'], quoted).filter(([title]) => !taskOf(title)?.paletteTitle),
      [],
    );
  });
});
