/** What can be said about an ending that no rule knows. */

import * as l10n from '@vscode/l10n';
import { minorNumberOf } from '#core/base/version';
import type { CodeArea } from '#core/diagnosis/codeAreas';
import { currentRun } from '#core/diagnosis/diagnosedCluster';
import { findMemberVersion } from '#core/diagnosis/findingDetails';
import { shortened } from '#report/messageText';
import { advisoryTexts } from '../health/checks/texts/consistencyTexts';
import type { CauseText, Words } from './causeText';

const keepData = () => l10n.t('Keep a copy of the data directory before you change anything in it.');

export const endingTexts = {
  'unknown-error': ({ names, members: [member] }) => {
    const area = member && currentRun(member)?.area;
    return {
      title: l10n.t('{0} ends with an error that etcdscope does not recognize', names),
      meaning: area && `${describeArea(area)} ${l10n.t('That says where to look, and is no cause.')}`,
      remedy: l10n.t('Begin with what the error names.'),
      danger: keepData(),
    };
  },
  'known-defect': ({ names, members: [member], defect }) => ({
    title: l10n.t(
      '{0} ends because of a known defect of etcd {1}',
      names,
      shortened((member && findMemberVersion(member)) ?? ''),
    ),
    remedy: l10n.t(
      'Read the issue: it says how to bring such a member back. Then upgrade all members to etcd {0} or later.',
      defect?.ending?.fixedIn ?? '',
    ),
    danger: keepData(),
  }),
  'data-of-older-release': ({ names, subject = '', members: [member] }) => ({
    title: l10n.t(
      '{0} cannot start: etcd {1} runs on the data of etcd {2}',
      names,
      shortened((member && findMemberVersion(member)) ?? ''),
      shortened(subject),
    ),
    meaning: l10n.t('etcd supports upgrades only from one minor release to the next.'),
    remedy: l10n.t(
      'Go back to etcd {0}. Then upgrade all members to etcd {1} before you upgrade further.',
      shortened(subject),
      `3.${minorNumberOf(subject) + 1}`,
    ),
    danger: keepData(),
  }),
} satisfies Record<string, (words: Words) => CauseText>;

/** Returns the sentences about a defect that ends a member in the same way; undefined if there is none. */
export function describeDefect({ defect }: Words): string | undefined {
  if (!defect?.ending) {
    return undefined;
  }
  const issue = `https://github.com/etcd-io/etcd/issues/${defect.ending.issue}`;
  return `${l10n.t('A known defect ends etcd like this: {0}', issue)}. ${advisoryTexts()[defect.id] ?? ''}`;
}

function describeArea(area: CodeArea): string {
  return {
    database: l10n.t('It comes from the code for the database.'),
    log: l10n.t('It comes from the code for the write-ahead log and its snapshots.'),
    raft: l10n.t('It comes from Raft, which compares the log of this member with that of the leader.'),
    membership: l10n.t('It comes from the code for the member list.'),
    network: l10n.t('It comes from the code for connections.'),
    authentication: l10n.t('It comes from the code for users and tokens.'),
    start: l10n.t('It comes from the code that reads the settings, opens the ports and starts the server.'),
    server: l10n.t('It comes from the code that loads the data and applies requests.'),
  }[area];
}
