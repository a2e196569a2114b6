import * as l10n from '@vscode/l10n';

/** The digest is the end of a snapshot, so it differs from what `sha256sum` prints for the file. */
export function digestText(digest: string): string {
  return l10n.t('SHA-256 without its last 32 bytes: {0}', digest);
}
