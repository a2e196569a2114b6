import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import * as vscode from 'vscode';
import { settings } from '#manifest/ids';
import { parseConnections } from '#sources/settings/parseConnections';
import { listProfiles, readUserSettings } from '#sources/settings/userSettings';

/**
 * Returns the path of the settings that have the connections of this window, because the command line cannot find them
 * for every editor. VS Code does not name the profile of a window, so the content decides. Undefined if no file has the
 * same connections.
 * @param storage The global storage of the extension, which always is in the default profile.
 */
export async function findSettingsFile(storage: string): Promise<string | undefined> {
  const section = vscode.workspace.getConfiguration(settings.section);
  const { connections } = parseConnections(section.get(settings.connections));
  const agentAccess = section.get(settings.agentConnections) ?? {};
  const user = join(storage, '../..');
  const remote = vscode.env.remoteName === undefined ? [] : [join(user, '../Machine')];
  let withOtherAccess: string | undefined;
  for (const folder of [...remote, user, ...(await listProfiles(user))]) {
    const path = join(folder, 'settings.json');
    const found = await readUserSettings(path).catch(() => undefined);
    if (isDeepStrictEqual(found?.connections, connections)) {
      // A copy of a profile can differ only in what it allows agents. VS Code returns a proxy, which is equal to no
      // object.
      if (JSON.stringify(found?.agentAccess ?? {}) === JSON.stringify(agentAccess)) {
        return path;
      }
      withOtherAccess ??= path;
    }
  }
  return withOtherAccess;
}
