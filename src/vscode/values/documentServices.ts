import type * as vscode from 'vscode';
import type { Memory, Services } from '../shared/services';

/** `memory` persists for which connections the user turned off warnings. Without it, that option is not offered. */
export type DocumentServices = Services & { readonly memory?: Memory; readonly storageUri: vscode.Uri };
