/** The names and ids of the commands. This imports only the type of their list, which activation does not load. */

import type { commandList } from './commandList';

/** Only our own buttons, rows and links run these, so package.json does not declare them. */
type InternalCommand =
  | 'compareField'
  | 'editEntry'
  | 'hideValues'
  | 'loadMore'
  | 'openFavorite'
  | 'repair'
  | 'restoreField'
  | 'showUsers'
  | 'signIn';

/** The name of a command in the code: `openKey` for `etcdscope.openKey`. */
export type CommandName = keyof typeof commandList | InternalCommand;

/**
 * The ids of the commands by name, such as `etcdscope.openKey` for `openKey`. Only its type knows the names, so it
 * cannot be enumerated.
 */
export const commands = new Proxy({}, { get: (_, name) => `etcdscope.${String(name)}` }) as {
  readonly [Name in CommandName]: `etcdscope.${Name}`;
};

export type CommandId = (typeof commands)[keyof typeof commands];
