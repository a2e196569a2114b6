/** The words for an aggregated API that is down. The health check and the search for leftovers use the same ones. */
import * as l10n from '@vscode/l10n';
import type { UnavailableApi } from '#core/health/apiServices';
import { isSafeForKubectl } from '#core/kubernetes/kubectlCommands';
import { nameText } from './messageText';

/** Returns why it is unavailable, without a period. */
export function unavailableApiText({ service, reason }: Omit<UnavailableApi, 'name'>): string {
  const facts = { service: nameText(service), reason: nameText(reason) };
  switch (reason) {
    case 'ServiceNotFound':
      return l10n.t('its Service {service} does not exist', facts);
    case 'MissingEndpoints':
    case 'EndpointsNotFound':
      return l10n.t('its Service {service} has no endpoints', facts);
    default:
      return l10n.t('its Service {service} does not answer ({reason})', facts);
  }
}

/** Returns Markdown without text from the cluster, and commands that are meant to be run one at a time. */
export function unavailableApiAdvice(apis: readonly UnavailableApi[]): {
  readonly text: string;
  readonly commands: readonly string[];
} {
  return {
    text: l10n.t(
      'Repair the server behind it. Only if that was uninstalled for good, delete the APIService. Kubernetes then completes the deletion of namespaces, without any change to their finalizers.',
    ),
    commands: apis.filter(({ name }) => isSafeForKubectl(name)).map(({ name }) => `kubectl delete apiservice ${name}`),
  };
}
