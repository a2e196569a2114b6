import * as l10n from '@vscode/l10n';
import type { TimelineInput } from '#capabilities/history/index';
import { parseRevision, parseTime } from '#capabilities/resolveRevision';
import { isCluster, isFile } from '#core/connections/connectionConfiguration';
import { shortened } from '#report/messageText';
import { isSample } from '../../shared/connections/connectedSource';
import type { Connection } from '../../shared/connections/connection';
import { showInputBox, showQuickPick } from '../../shared/dialogs/dialogs';
import type { Services } from '../../shared/services';

type Span = Pick<TimelineInput, 'from' | 'since' | 'until'>;

/**
 * Asks for the span of a timeline. Returns undefined if the user closes a question. In the result, `from` is the id of
 * a connection.
 */
export async function askSpan({ connections }: Services, connection: Connection): Promise<Span | undefined> {
  const title = l10n.t("Changes of '{0}'", shortened(connection.configuration.name));
  const recent = [
    { label: l10n.t('The Last 30 Minutes'), span: { since: '30m' } },
    { label: l10n.t('The Last 5 Minutes'), span: { since: '5m' } },
  ];
  const items: readonly { readonly label: string; readonly description?: string; readonly span?: Span }[] = [
    ...(isCluster(connection) ? recent : []),
    { label: l10n.t('All History'), span: {} },
    { label: l10n.t('Since a Time or Revision…') },
    ...connections.all
      .filter(other => other.configuration.id !== connection.configuration.id && isFile(other) && !isSample(other))
      .map(({ configuration: { id, name } }) => ({
        label: l10n.t("Since '{0}'", shortened(name)),
        description: l10n.t('the difference from this file'),
        span: { from: id },
      })),
  ];
  const picked = await showQuickPick(items, {
    title,
    placeHolder: l10n.t('Choose a span of time'),
    ignoreFocusOut: true,
  });
  if (!picked || picked.span) {
    return picked?.span;
  }
  const partsOf = (text: string) => text.split('..').map(part => part.trim());
  const isValid = (part: string) => (parseRevision(part) ?? parseTime(part)) !== undefined;
  const hint = l10n.t('Enter 02:10, 45m or a revision. To add an end, enter 02:10..02:30.');
  const typed = await showInputBox({
    title,
    prompt: hint,
    validateInput: text => (partsOf(text).length <= 2 && partsOf(text).every(isValid) ? undefined : hint),
  });
  const [since, until] = partsOf(typed ?? '');
  return typed === undefined ? undefined : { since, until };
}

/** Asks for one filter, and returns the input with it. An empty text removes it. */
export async function askFilter(input: TimelineInput): Promise<TimelineInput | undefined> {
  const title = l10n.t('Filter Changes');
  const filters = [
    { name: 'namespace', label: l10n.t('Namespace'), example: 'kube-system' },
    { name: 'resource', label: l10n.t('Resource'), example: 'deployments' },
    { name: 'writer', label: l10n.t('Writer'), example: 'kubectl' },
    { name: 'prefix', label: l10n.t('Prefix'), example: '/config/' },
  ] as const;
  const items = filters.map(filter => ({ ...filter, description: input[filter.name] ?? '' }));
  const picked = await showQuickPick(items, { title, placeHolder: l10n.t('Choose a filter'), ignoreFocusOut: true });
  const typed =
    picked &&
    (await showInputBox({
      title: picked.label,
      prompt: l10n.t('Leave it empty to remove this filter.'),
      placeHolder: picked.example,
      value: picked.description,
    }));
  return picked && typed !== undefined ? { ...input, [picked.name]: typed.trim() || undefined } : undefined;
}
