/**
 * Activates the extension in a folder as some forks of VS Code do: only `require` can load it, and only `require` finds
 * `vscode`. Prints the commands that it registers, as JSON. Everything else in the API does nothing.
 *
 *   node activateInFork.js FOLDER
 */
import Module from 'node:module';
import { join } from 'node:path';

const [folder = ''] = process.argv.slice(2);
const registered: string[] = [];

const members: Record<PropertyKey, unknown> = {
  registerCommand: (id: string) => void registered.push(id),
  fsPath: join(folder, 'storage'),
  extensionPath: folder,
  get: () => undefined,
  bundle: undefined,
  // biome-ignore lint/suspicious/noThenProperty: an `await` would never end otherwise.
  then: undefined,
  [Symbol.iterator]: () => [].values(),
  [Symbol.toPrimitive]: () => '',
};

/** Can be read, called and constructed, and gives itself each time. */
const anything: object = new Proxy(class {}, {
  get: (target, name) => {
    if (name === 'prototype') {
      return target.prototype;
    }
    return name in members ? members[name] : anything;
  },
  apply: () => anything,
  construct: () => anything,
});

const load = Reflect.get(Module, '_load');
Reflect.set(Module, '_load', (name: string, ...rest: unknown[]) =>
  name === 'vscode' ? anything : load(name, ...rest),
);

async function activate(): Promise<void> {
  await require(folder).activate(anything);
  process.stdout.write(JSON.stringify(registered), () => process.exit());
}

void activate();
