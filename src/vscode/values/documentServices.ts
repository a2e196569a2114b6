import type * as vscode from 'vscode';
import type { Services } from '../shared/services';
import type { Memory } from './saving/saveWarning';

/** `memory` persists for which connections the user turned off warnings. Without it, that option is not offered. */
export type DocumentServices = Services & { readonly memory?: Memory; readonly storageUri: vscode.Uri };
