import * as l10n from '@vscode/l10n';
import { frontEnd } from './frontEnd';

/**
 * Returns a command as the reader runs it, for sentences that cannot emphasize a title, such as those of errors and
 * headlines.
 */
export function nameCommand(command: 'health' | 'free-space' | 'manifests' | 'changes'): string {
  const titles = {
    changes: l10n.t('the History of the cluster'),
    health: l10n.t('Health Check'),
    'free-space': l10n.t('Free Space'),
    manifests: l10n.t('Export as YAML for kubectl apply'),
  };
  return frontEnd.isTerminal ? `etcdscope ${command}` : titles[command];
}
