import * as l10n from '@vscode/l10n';
import { type ChangeFacts, changeLabel } from '#capabilities/maintenance/index';
import { presentItems } from '#core/base/collections';
import type { MemberFacts } from '#core/health/healthFacts';
import type { MemberChange } from '#core/operations/plan';
import { nameText } from '#report/messageText';
import { showInformationMessage, showInputBox, showQuickPick } from '../../shared/dialogs/dialogs';

/**
 * Asks everything that a change of the members requires. Returns undefined if the user closes one of the questions.
 * @param about The name of the connection, and the id of the member in hexadecimal, if it is known already.
 */
export async function askForChange(
  kind: MemberChange['kind'],
  facts: ChangeFacts,
  about: { readonly cluster: string; readonly memberId: string | undefined },
): Promise<MemberChange | undefined> {
  const { cluster, memberId } = about;
  const title = `${changeLabel({ kind })}: ${cluster}`;
  // etcd permits one learner at a time by default, so this is the one that an earlier plan has added.
  const pending = facts.members.find(({ isLearner }) => isLearner);
  if (pending && (kind === 'add' || kind === 'replace')) {
    return askToContinue(pending, facts, title);
  }
  if (kind === 'add') {
    return askForNewMember(title, facts);
  }
  const member =
    facts.members.find(({ id }) => id.toString(16) === memberId) ?? (await chooseMember(kind, facts, title));
  if (!member) {
    return undefined;
  }
  if (kind === 'remove' || kind === 'promote') {
    return { kind, member: member.id };
  }
  // A healthy member can stay until the new one has the data, if that one has a different URL.
  const isKept = kind === 'replace' && member.status.value !== undefined;
  const prompt =
    kind === 'replace'
      ? newUrlPrompt()
      : l10n.t(
          'Enter the new peer URL of {0}. Separate multiple URLs with commas.',
          nameText(member.name || member.id.toString(16)),
        );
  const peerUrls = await askForPeerUrls({ title, prompt, value: isKept ? [] : member.peerUrls }, facts, member);
  if (!peerUrls) {
    return undefined;
  }
  if (kind === 'updatePeerUrls') {
    if (peerUrls.toSorted().join() === member.peerUrls.toSorted().join()) {
      void showInformationMessage(l10n.t('Nothing to do: these are the current peer URLs.'));
      return undefined;
    }
    return { kind, member: member.id, peerUrls };
  }
  const name = await askForName(title, isKept ? hostOf(peerUrls) : member.name || hostOf(peerUrls));
  return name === undefined ? undefined : { kind, member: member.id, name, peerUrls };
}

/** Asks how to continue a plan that was interrupted: the old member may still have to go. */
async function askToContinue(
  learner: MemberFacts,
  { members }: ChangeFacts,
  title: string,
): Promise<MemberChange | undefined> {
  const { id: joined, peerUrls } = learner;
  const nameOf = ({ name, peerUrls: [url], id }: MemberFacts) => nameText(name || url || id.toString(16));
  const added = nameOf(learner);
  const items = [
    { label: l10n.t('Promote {0}', added), description: l10n.t('no other member has to go'), old: undefined },
    ...members
      .filter(({ isLearner }) => !isLearner)
      .map(old => ({
        label: l10n.t('Promote {0}, then Remove {1}', added, nameOf(old)),
        description: old.endpoint === undefined ? l10n.t('does not answer') : '',
        old,
      })),
  ];
  const placeHolder = l10n.t('{0} was added earlier and is still a learner: choose how to continue', added);
  const chosen = await showQuickPick(items, { title, placeHolder });
  const name = chosen && (learner.name || (await askForName(title, hostOf(peerUrls))));
  if (!chosen || name === undefined) {
    return undefined;
  }
  const { old } = chosen;
  return old
    ? { kind: 'replace', member: old.id, name, peerUrls, joined }
    : { kind: 'add', name, peerUrls, isLearner: true, joined };
}

async function askForNewMember(title: string, facts: ChangeFacts): Promise<MemberChange | undefined> {
  const peerUrls = await askForPeerUrls({ title, prompt: newUrlPrompt(), value: [] }, facts);
  const name = peerUrls && (await askForName(title, hostOf(peerUrls)));
  if (peerUrls === undefined || name === undefined) {
    return undefined;
  }
  const roles = [
    {
      label: l10n.t('Learner First'),
      description: l10n.t('recommended'),
      detail: l10n.t('Gets a vote when it has the data. Until then, it cannot affect the quorum.'),
      isLearner: true,
    },
    {
      label: l10n.t('Voting Member at Once'),
      detail: l10n.t('Counts as a failed member until it has started.'),
      isLearner: false,
    },
  ];
  const role = await showQuickPick(roles, { title, placeHolder: l10n.t('Choose how it joins') });
  return role && { kind: 'add', name, peerUrls, isLearner: role.isLearner };
}

/** Members that do not answer come first if they are to be replaced or removed. */
async function chooseMember(
  kind: MemberChange['kind'],
  { members, leader, membersWithoutNode = [] }: ChangeFacts,
  title: string,
): Promise<MemberFacts | undefined> {
  const offered = kind === 'promote' ? members.filter(({ isLearner }) => isLearner) : members;
  if (offered.length === 0) {
    void showInformationMessage(
      kind === 'promote'
        ? l10n.t('The cluster has no learner to promote.')
        : l10n.t('No member returned the list of members.'),
    );
    return undefined;
  }
  const items = offered
    .toSorted((a, b) => Number(a.endpoint !== undefined) - Number(b.endpoint !== undefined))
    .map(member => ({
      label: nameText(member.name || member.peerUrls[0] || member.id.toString(16)),
      description: presentItems([
        stateOf(member, leader),
        membersWithoutNode.includes(member.id) && l10n.t('no Kubernetes node of this name'),
      ]).join(' · '),
      detail: `${member.id.toString(16)} · ${member.peerUrls.map(nameText).join(', ')}`,
      member,
    }));
  return (await showQuickPick(items, { title, placeHolder: l10n.t('Choose the member') }))?.member;
}

function stateOf({ id, isStarted, isLearner, endpoint }: MemberFacts, leader: bigint | undefined): string {
  if (!isStarted) {
    return l10n.t('never started');
  }
  if (endpoint === undefined) {
    return l10n.t('does not answer');
  }
  if (id === leader) {
    return l10n.t('leader');
  }
  return isLearner ? l10n.t('learner') : l10n.t('follower');
}

/** etcd accepts addresses with a scheme, a host and a port, and nothing after that (client/pkg/types/urls.go). */
const peerUrlPattern = /^https?:\/\/(\[[\da-f:.]+\]|[\w.-]+):\d{1,5}$/;

function newUrlPrompt(): string {
  return l10n.t('Enter the peer URL of the new member. Separate multiple URLs with commas.');
}

/** @param own The member that may already have the URL. */
async function askForPeerUrls(
  { title, prompt, value }: { readonly title: string; readonly prompt: string; readonly value: readonly string[] },
  { members }: ChangeFacts,
  own?: MemberFacts,
): Promise<readonly string[] | undefined> {
  const urlsOf = (text: string) => text.split(',').map(url => url.trim());
  const problemOf = (url: string) => {
    if (!peerUrlPattern.test(url) || !URL.canParse(url) || new URL(url).hostname === '0.0.0.0') {
      return l10n.t('Enter a URL with a port, such as https://10.0.0.4:2380.');
    }
    if (members.some(({ clientUrls }) => clientUrls.includes(url)) || url.endsWith(':2379')) {
      return l10n.t('This is a port for clients. Enter the one for the other members, usually 2380.');
    }
    const owner = members.find(member => member !== own && member.peerUrls.includes(url));
    return owner && l10n.t('This URL belongs to {0}.', nameText(owner.name || owner.id.toString(16)));
  };
  const typed = await showInputBox({
    title,
    prompt,
    placeHolder: 'https://10.0.0.4:2380',
    value: value.join(','),
    validateInput: text => urlsOf(text).map(problemOf).find(Boolean),
  });
  return typed === undefined ? undefined : urlsOf(typed);
}

function askForName(title: string, value: string): Thenable<string | undefined> {
  return showInputBox({
    title,
    prompt: l10n.t('Enter the name of the new member (--name).'),
    value,
    // The members are listed as name=url, separated by commas.
    validateInput: text =>
      /^[^\s,=]{1,200}$/.test(text) ? undefined : l10n.t('Enter a name without spaces, commas and equals signs.'),
  });
}

function hostOf([url = '']: readonly string[]): string {
  return URL.canParse(url) ? new URL(url).hostname : '';
}
