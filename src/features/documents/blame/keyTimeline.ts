/** The revisions of a key in VS Code's Timeline view. */
import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { writersOf } from '../../../capabilities/blame/blameTexts';
import type { WrittenState } from '../../../capabilities/blame/keyStates';
import { utcSpanText } from '../../../capabilities/history/historyStart';
import { describeWrite } from '../../../capabilities/keyContent';
import type { Disposable } from '../../../core/base/disposable';
import { withoutIcons } from '../../../host/dialogs/inertText';
import { signalOf } from '../../../host/dialogs/progress';
import { keyScheme } from '../../../host/ids';
import { nameOfDocument } from '../../../host/keys/documentTitle';
import { uriFromKey } from '../../../host/keys/keyUri';
import type { Services } from '../../../host/services';
import { changeWords } from '../../../report/changeWords';
import { nameText } from '../../../report/messageText';
import { revisionText } from '../../../report/revisionText';
import { readStatesOfUri } from './blamedDocuments';

/** The fields of `vscode.TimelineItem` that are used. The types of the oldest VS Code that is supported do not have it. */
export interface TimelineItem {
  readonly id: string;
  readonly label: string;
  readonly description: string;
  readonly tooltip: string;
  readonly timestamp: number;
  readonly iconPath: vscode.ThemeIcon;
  /** With it, VS Code offers Compare Selected. */
  readonly resourceUri: vscode.Uri;
  readonly command: vscode.Command;
}

interface TimelineProvider {
  readonly onDidChangeTimeline: vscode.Event<undefined>;
  provideTimeline(
    uri: vscode.Uri,
    options: unknown,
    token: vscode.CancellationToken,
  ): Promise<{ items: TimelineItem[] }>;
}

export interface TimelineApi {
  readonly version: string;
  readonly workspace: object & {
    registerTimelineProvider?(id: string, label: string, scheme: string, provider: TimelineProvider): Disposable;
  };
}

/** Registers the provider in VS Code 1.145 and later. Earlier releases have a proposed function of the same name, which throws. */
export function registerTimeline(
  services: Pick<Services, 'connections' | 'atRest'>,
  onDidChangeTimeline: vscode.Event<undefined>,
  { version, workspace }: TimelineApi = vscode,
): Disposable | undefined {
  const [major = 0, minor = 0] = version.split('.').map(Number);
  if (major < 1 || (major === 1 && minor < 145)) {
    return undefined;
  }
  return workspace.registerTimelineProvider?.('etcdscope', l10n.t('etcd Revisions'), keyScheme, {
    onDidChangeTimeline,
    provideTimeline: async (uri, _options, token) => {
      const { states = [] } = (await readStatesOfUri(services, uri, { signal: signalOf(token) })) ?? {};
      return { items: await itemsOf(states, uri.authority) };
    },
  });
}

async function itemsOf(states: readonly WrittenState[], connectionId: string): Promise<TimelineItem[]> {
  const items: TimelineItem[] = [];
  for (const [index, state] of states.entries()) {
    const { keyValue, source, replaced, time } = state;
    const { key, modRevision } = keyValue;
    const previous = replaced === 'next' ? states[index + 1] : undefined;
    const change =
      replaced === 'unknown'
        ? undefined
        : await describeWrite(key, previous?.keyValue.value, keyValue.value, { decrypt: source.decrypt });
    const revision = l10n.t('Revision {0}', revisionText(modRevision, state.isEstimate));
    const notes = [
      ...writersOf(state),
      ...(source.configuration.id === connectionId ? [] : [l10n.t('from {0}', nameText(source.configuration.name))]),
      ...(time ? [] : [l10n.t('time unknown')]),
    ];
    const title = nameOfDocument({ key, revision: modRevision });
    items.push({
      id: String(modRevision),
      label: withoutIcons((change && changeWords(change, true)) || revision),
      description: withoutIcons(notes.join(' · ')),
      tooltip: [revision, ...(time ? [utcSpanText(time)] : []), ...notes].join('\n'),
      // The view requires a time and sorts by it. etcd stores none, so an unknown one is just before that of the next write.
      timestamp: Math.min(time?.to ?? Date.now(), (items.at(-1)?.timestamp ?? Number.POSITIVE_INFINITY) - 1),
      iconPath: new vscode.ThemeIcon(replaced === 'nothing' ? 'add' : 'edit'),
      resourceUri: uriOfState(state),
      command: previous
        ? {
            command: 'vscode.diff',
            title: l10n.t('Compare with Previous'),
            arguments: [uriOfState(previous), uriOfState(state), title],
          }
        : { command: 'vscode.open', title: l10n.t('Open This Revision'), arguments: [uriOfState(state), {}, title] },
    });
  }
  return items;
}

function uriOfState({ source, keyValue, readRevision }: WrittenState): vscode.Uri {
  return uriFromKey({ connectionId: source.configuration.id, key: keyValue.key }, { revision: readRevision });
}
