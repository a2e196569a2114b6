import * as l10n from '@vscode/l10n';
import { frontEnd } from './frontEnd';

/** Returns the titles in VS Code, by the commands of the command line. */
function listTitles() {
  return {
    audit: l10n.t('Audit Encryption at Rest'),
    changes: l10n.t('the History of the cluster'),
    compact: l10n.t('Compact'),
    diagnose: l10n.t('Diagnose'),
    'diagnose --ssh': l10n.t('Diagnose the Nodes'),
    disarm: l10n.t('Disarm Alarm'),
    'free-space': l10n.t('Free Space'),
    health: l10n.t('Health Check'),
    leftovers: l10n.t('Find Leftovers'),
    load: l10n.t('More › Load'),
    manifests: l10n.t('Export as YAML for kubectl apply'),
    'member remove': l10n.t('Remove Member'),
    'snapshot check': l10n.t('Check Backups'),
    'snapshot restore-plan': l10n.t('Restore Plan'),
    'snapshot status': l10n.t('Snapshot Status'),
    space: l10n.t('Analyze Space'),
  };
}

/**
 * Returns a command as the reader runs it, for sentences that cannot emphasize a title, such as those of errors and
 * headlines.
 */
export function nameCommand(command: keyof ReturnType<typeof listTitles>): string {
  return frontEnd.isTerminal ? `etcdscope ${command}` : listTitles()[command];
}
