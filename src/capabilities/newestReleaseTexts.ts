/** The sentences that say where etcdscope's knowledge of releases ends. */
import * as l10n from '@vscode/l10n';
import { findNewestKnownEtcdRelease, parseEtcdRelease } from '#core/health/etcdReleases';
import { newestKubernetesRelease } from '#core/inspection/kubernetesReleases';

/** @param version A patch release such as `3.6.99`, or a minor release such as `3.9`. */
export function newestEtcdText(version: string): string {
  const release = parseEtcdRelease(version);
  const newest = findNewestKnownEtcdRelease(release);
  return release?.[0] === newest[0] && release[1] === newest[1]
    ? l10n.t(
        'The newest release of etcd {0} that etcdscope knows is {1}.',
        `${newest[0]}.${newest[1]}`,
        newest.join('.'),
      )
    : l10n.t('The newest release of etcd that etcdscope knows is {0}.', newest.join('.'));
}

export function newestKubernetesText(): string {
  return l10n.t('The newest release of Kubernetes that etcdscope knows is {0}.', newestKubernetesRelease);
}
