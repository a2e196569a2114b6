import type * as vscode from 'vscode';

/** The tabs of this window. This is not in `tab.ts`, so that activation does not load that file. */
export const openTabs = new Set<{
  readonly connectionId: string;
  readonly hasStrip: boolean;
  readonly webviewPanel: vscode.WebviewPanel;
}>();

/** Returns the id of the connection that the active tab is about, if that is one of our webviews. */
export function connectionOfActiveTab(): string | undefined {
  return [...openTabs].find(tab => tab.webviewPanel.active)?.connectionId;
}
