import type * as vscode from 'vscode';

/** Returns a Markdown link that runs a command. The title is not escaped, so it must be one of our own texts. */
export function commandLink({ title, command, arguments: values = [] }: vscode.Command): string {
  // VS Code decodes the query twice: as a URI, and before it parses the JSON.
  const json = JSON.stringify(values).replaceAll('%', '\\u0025');
  // A parenthesis would end the link.
  const query = encodeURIComponent(json).replaceAll(/[()!'*~]/g, each => `%${each.charCodeAt(0).toString(16)}`);
  return `[${title}](command:${command}?${query})`;
}
