import * as vscode from 'vscode';
import { startsWithBytes } from '#core/base/bytes';
import { presentItems } from '#core/base/collections';
import { findProject, type Project } from '#core/folders/projectFile';

/** Returns the paths of the folders of the workspace that are on the machine of the extension. */
export function listWorkspacePaths(): readonly string[] {
  return (vscode.workspace.workspaceFolders ?? []).flatMap(({ uri }) => (uri.scheme === 'file' ? uri.fsPath : []));
}

/**
 * Returns the rules of the first repository in the workspace that has an environment with a prefix.
 * @throws EtcdscopeError `project.invalid`, `file.unreadable`.
 */
export async function findWorkspaceProject(prefix: Uint8Array): Promise<Project | undefined> {
  const projects = presentItems(await Promise.all(listWorkspacePaths().map(findProject)));
  return projects.find(({ environments }) =>
    [...environments.values()].some(each => startsWithBytes(prefix, each.prefix)),
  );
}
