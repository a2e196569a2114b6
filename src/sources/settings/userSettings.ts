/** Reads the settings of VS Code from outside of it. Other programs cannot read its secret storage. */
import { homedir } from 'node:os';
import { join } from 'node:path';
import { type ParseError, parse } from 'jsonc-parser';
import { EtcdscopeError, hasCode } from '../../core/base/errors';
import { isRecord } from '../../core/base/isRecord';
import { readRegularFile } from '../../core/base/regularFile';
import type { ConnectionConfiguration } from '../../report/connectionConfiguration';
import { parseConnections } from './parseConnections';

/** The connections of one settings file, also those that cannot be used, and its setting for agents. */
export interface SettingsFile {
  /** Absent in VS Code, which has read it. */
  readonly path?: string;
  readonly entries: readonly ConnectionConfiguration[];
  readonly agentAccess: unknown;
}

export interface UserSettings {
  /** All files that mention etcdscope. Each of them protects its clusters. */
  readonly files: readonly SettingsFile[];
  /** Absent if no file has connections. */
  readonly path?: string;
  readonly connections: readonly ConnectionConfiguration[];
  /** The setting `etcdscope.agents.connections`. It is not validated. */
  readonly agentAccess?: unknown;
}

const maxBytes = 8 * 1024 * 1024;

/**
 * Returns the usual paths of settings.json (code.visualstudio.com, "User and workspace settings"). On a remote machine, settings of the
 * scope `machine` are stored by the server.
 */
function usualFiles(): readonly string[] {
  const { env, platform } = process;
  const folder =
    platform === 'win32'
      ? (env.APPDATA ?? homedir())
      : platform === 'darwin'
        ? join(homedir(), 'Library/Application Support')
        : env.XDG_CONFIG_HOME || join(homedir(), '.config');
  return [
    ...['Code', 'Code - Insiders', 'VSCodium', 'Cursor'].map(editor => join(folder, editor, 'User/settings.json')),
    join(homedir(), '.vscode-server/data/Machine/settings.json'),
  ];
}

/**
 * Returns the connections in a settings file, or in the first of the usual ones that has any.
 * @throws EtcdscopeError `file.unreadable`, also with the reason `notJson`: a mark such as `readOnly` could be lost in a broken file.
 */
export async function readUserSettings(given?: string): Promise<UserSettings> {
  const files: SettingsFile[] = [];
  let first: Omit<UserSettings, 'files'> | undefined;
  for (const path of given === undefined ? usualFiles() : [given]) {
    const bytes = await readRegularFile(path, maxBytes).catch((error: unknown) => {
      if (given !== undefined || !hasCode(error, 'file.unreadable')) {
        throw error;
      }
    });
    const text = bytes?.toString().replace(/^\uFEFF/, '') ?? '';
    if (/etcdscope\.(agents\.)?connections/.test(text)) {
      const errors: ParseError[] = [];
      const settings: unknown = parse(text, errors, { allowTrailingComma: true });
      if (errors.length > 0 || !isRecord(settings)) {
        throw new EtcdscopeError('file.unreadable', { path, reason: 'notJson' });
      }
      const { connections, ignored } = parseConnections(settings['etcdscope.connections']);
      const agentAccess = settings['etcdscope.agents.connections'];
      files.push({ path, entries: [...connections, ...ignored], agentAccess });
      first ??= connections.length > 0 ? { path, connections, agentAccess } : undefined;
    }
  }
  return { connections: [], ...first, files };
}
