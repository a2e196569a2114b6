import * as vscode from 'vscode';
import type { Disposable } from '../../../core/base/disposable';
import type { Services } from '../../shared/services';
import { warnAboutMissingObjects } from './missingReferences';
import { showUsers } from './showUsers';

/** Registers what open documents show about references: who uses an object, and which of the objects that it names are missing. */
export function followReferences(services: Services): Disposable {
  return vscode.Disposable.from(showUsers(services), warnAboutMissingObjects(services));
}
