/** Reads the settings of VS Code from outside of it. Other programs cannot read its secret storage. */

import { readdir } from 'node:fs/promises';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { isRecord } from '#core/base/collections';
import { EtcdscopeError } from '#core/base/errors';
import { statRegularFile } from '#core/base/regularFile';
import { readTextFile } from '#core/base/textFile';
import type { ConnectionConfiguration } from '#core/connections/connectionConfiguration';
import type { ConfigurationProblem } from './connectionEntry';
import { listSpelledEndpoints } from './endpointInput';
import { parseConnections } from './parseConnections';
import { parseSettingsText } from './parseSettingsText';

/** The connections of one settings file, also those that cannot be used, and its setting for agents. */
export interface SettingsFile {
  /** Absent in VS Code, which has read it. */
  readonly path?: string;
  readonly entries: readonly ConnectionConfiguration[];
  readonly agentAccess: unknown;
  /** What is wrong in its connections. Absent in VS Code, which reports that itself. */
  readonly problems?: readonly ConfigurationProblem[];
}

export interface UserSettings {
  /** All files that mention etcdscope. Each of them protects its clusters. */
  readonly files: readonly SettingsFile[];
  /** Absent if no file has connections. */
  readonly path?: string;
  readonly connections: readonly ConnectionConfiguration[];
  /** By the id of each of these connections: the endpoints that are written with `http://`. */
  readonly spelledEndpoints?: ReadonlyMap<string, readonly string[]>;
  /** The setting `etcdscope.agents.connections`. It is not validated. */
  readonly agentAccess?: unknown;
}

const maxBytes = 8 * 1024 * 1024;
const maxProfiles = 50;

/** The files in which this process has found the settings of etcdscope. The server for agents reads them again. */
const filesWithSettings = new Set<string>();

const editors = ['Code', 'Code - Insiders', 'Code - OSS', 'VSCodium', 'Cursor', 'Windsurf'];
const servers = ['vscode', 'vscodium', 'cursor', 'windsurf']
  .map(name => `.${name}-server`)
  .concat('.vscode-server-insiders');

/**
 * Returns the usual paths of settings.json (code.visualstudio.com, "User and workspace settings"). On a remote machine,
 * settings of the scope `machine` are stored by the server.
 */
async function usualFiles(): Promise<readonly string[]> {
  const folder = findConfigurationFolder();
  const users = [
    ...editors.map(editor => join(folder, editor, 'User')),
    join(homedir(), '.local/share/code-server/User'),
  ];
  const profiles = await Promise.all(users.map(listProfiles));
  const remote = servers.map(server => join(homedir(), server, 'data/Machine'));
  return [...users, ...remote, ...profiles.flat()].map(each => join(each, 'settings.json'));
}

/** Returns the folders of the profiles in an editor's folder `User`, which itself is the default profile. */
export async function listProfiles(user: string): Promise<readonly string[]> {
  const names = await readdir(join(user, 'profiles')).catch(() => []);
  return names.slice(0, maxProfiles).map(name => join(user, 'profiles', name));
}

function findConfigurationFolder(): string {
  const { env, platform } = process;
  if (platform === 'win32') {
    return env.APPDATA ?? homedir();
  }
  if (platform === 'darwin') {
    return join(homedir(), 'Library/Application Support');
  }
  return env.XDG_CONFIG_HOME || join(homedir(), '.config');
}

/**
 * Returns the connections in a settings file, or in the first of the usual ones that has any.
 * @throws EtcdscopeError `file.unreadable`, also with the reason `notJson`: a mark such as `readOnly` could be lost in
 * a broken file.
 */
export async function readUserSettings(given?: string): Promise<UserSettings> {
  const files: SettingsFile[] = [];
  let first: Omit<UserSettings, 'files'> | undefined;
  for (const path of given === undefined ? await usualFiles() : [given]) {
    // VS Code also replaces malformed characters when it reads this file.
    const content = await readTextFile(path, maxBytes, { isLossy: true }).catch(async (error: unknown) => {
      // A file that exists can have marks, even if it cannot be read.
      if (given !== undefined || (await statRegularFile(path).catch(() => undefined))) {
        throw error;
      }
    });
    const text = content ?? '';
    // A file that is being saved, or was cut off, can lack the name of the setting.
    const mayHaveMarks = filesWithSettings.has(path) || (given !== undefined && text.trim() !== '');
    if (/etcdscope\.(agents\.)?connections/.test(text) || (content !== undefined && mayHaveMarks)) {
      filesWithSettings.add(path);
      const settings = parseSettingsText(text);
      if (settings === undefined) {
        throw new EtcdscopeError('file.unreadable', { path, reason: 'notJson' });
      }
      const setting = settings['etcdscope.connections'];
      const { connections, ignored, positions, problems } = parseConnections(setting);
      const spelledEndpoints = new Map([...positions].map(([id, index]) => [id, spelledInEntry(setting, index)]));
      const agentAccess = settings['etcdscope.agents.connections'];
      files.push({ path, entries: [...connections, ...ignored], agentAccess, problems });
      first ??= connections.length > 0 ? { path, connections, spelledEndpoints, agentAccess } : undefined;
    }
  }
  return { connections: [], ...first, files };
}

function spelledInEntry(setting: unknown, index: number): readonly string[] {
  const entry: unknown = Array.isArray(setting) ? setting[index] : undefined;
  return isRecord(entry) && Array.isArray(entry.endpoints) ? listSpelledEndpoints(entry.endpoints) : [];
}
