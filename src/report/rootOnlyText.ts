import * as l10n from '@vscode/l10n';

/**
 * Explains a member that refuses to report its status. The fix of CVE-2026-33413 closed the call; etcd-io/etcd#21666
 * opened it again.
 */
export function rootOnlyText(): string {
  return l10n.t(
    'etcd 3.4 (from 3.4.42), 3.5.28 to 3.5.31, and 3.6.0 to 3.6.11 report the status of a member only to root. Connect as root, or upgrade to 3.5.32, 3.6.12 or 3.7.',
  );
}
