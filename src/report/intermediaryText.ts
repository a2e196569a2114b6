import * as l10n from '@vscode/l10n';
import type { Intermediary } from '#core/etcd/intermediary';

/** Returns a few words for each kind of program that a connection leads through, such as "through a gRPC proxy". */
export function intermediaryTexts(intermediaries: readonly Intermediary[] = []): readonly string[] {
  return [...new Set(intermediaries.map(intermediaryText))];
}

function intermediaryText({ kind, hasNamespace }: Intermediary): string {
  switch (kind) {
    case 'grpcProxy':
      return hasNamespace ? l10n.t('through a gRPC proxy with a namespace') : l10n.t('through a gRPC proxy');
    case 'callBalancer':
      return l10n.t('through a load balancer for calls');
    case 'connectionBalancer':
      return l10n.t('through a load balancer for connections');
  }
}

/** Returns why an operation that concerns single members does not start, and what to do. */
export function sharedEndpointText(): string {
  return l10n.t(
    'This connection leads through a proxy or a load balancer, so a call can reach any member. Connect to the endpoints of the members, for example through ssh or kubectl.',
  );
}

/** Returns the warning for what affects the whole cluster, if the connection shows only the keys of a namespace. */
export function namespaceWarning(): string {
  return l10n.t('This covers the whole cluster, not only the namespace of the gRPC proxy.');
}

/** Returns what a linearizable read through a gRPC proxy has shown, as a sentence without a period. */
export function proxyReadsText(isSuccessful: boolean): string {
  return isSuccessful
    ? l10n.t('The cluster has a quorum: linearizable reads through the proxy succeed')
    : l10n.t('Linearizable reads through the proxy fail');
}
