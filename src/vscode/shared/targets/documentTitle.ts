import * as l10n from '@vscode/l10n';
import { lastSegment } from '#report/keyInput';
import { atRevision } from '#report/messageText';
import { withoutLinks } from '../dialogs/inertText';
import type { DocumentTarget } from './keyUri';

/**
 * Returns the title for the tab of a read-only document, such as "web @ 1,314" or "web (YAML)". VS Code would name all
 * documents of a key alike. Undefined for the document that can be edited, which is named like a file.
 */
export function titleOfDocument({ key, revision, format }: DocumentTarget): string | undefined {
  // The name of a file would show the escape of a percent sign.
  if (revision === undefined && format === undefined && !lastSegment(key).includes('%')) {
    return undefined;
  }
  const title = nameOfDocument({ key, revision });
  switch (format) {
    case undefined:
      return title;
    case 'yaml':
      return `${title} (YAML)`;
    case 'json':
      return `${title} (JSON)`;
    case 'hex':
      return l10n.t('{0} (hex dump)', title);
    case 'structure':
      return l10n.t('{0} (wire structure)', title);
  }
}

/** Returns the last part of the key's name, and the revision if it is an earlier one: "web @ 1,314". */
export function nameOfDocument({ key, revision }: Pick<DocumentTarget, 'key' | 'revision'>): string {
  const name = withoutLinks(lastSegment(key));
  return revision === undefined ? name : atRevision(name, revision);
}
