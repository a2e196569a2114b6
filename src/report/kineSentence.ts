import * as l10n from '@vscode/l10n';

/** Says why most commands are missing for kine. */
export function kineSentence(cluster: string): string {
  return l10n.t(
    '{cluster} is kine, which emulates only a part of etcd: you can read and watch keys, but writes, leases, members and snapshots are not available.',
    { cluster },
  );
}
