import { basename } from 'node:path';
import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import type { AnswerOf } from '#capabilities/answer';
import { type RebuildButton, rebuildCapability } from '#capabilities/backups/index';
import { filesOf } from '#capabilities/backups/shared/earlierMoment';
import { parseRevision, parseTime } from '#capabilities/resolveRevision';
import { runCapability } from '#capabilities/runCapability';
import { isRecord } from '#core/base/collections';
import { commands } from '#manifest/commands';
import { shortened } from '#report/messageText';
import { withSurvivingFiles } from '#sources/files/openSurvivingFiles';
import { isSample } from '../shared/connections/connectedSource';
import { showInputBox, showQuickPick } from '../shared/dialogs/dialogs';
import { showFileDialog } from '../shared/dialogs/fileDialog';
import { validatePrefix } from '../shared/dialogs/validatePrefix';
import type { ReportKind } from '../shared/panels/reportTabs';
import { withWindowHost } from '../shared/runInWindow';
import { choosePath } from './saveSnapshotCommand';
import { open } from './snapshotCommands';
import { type SnapshotServices, snapshotEntry } from './snapshotEntry';

type RebuildAnswer = AnswerOf<typeof rebuildCapability>;

interface Request {
  readonly paths: readonly string[];
  readonly input: RebuildAnswer['input'];
}

interface Shown extends Request {
  readonly answer: RebuildAnswer;
}

/** The buttons that ask a question, and then rebuild with its answer. */
type Question = Exclude<RebuildButton['id'], 'write' | 'plan'>;

const { title } = rebuildCapability;

/**
 * Shows what a snapshot would have before it is written, and what it has afterwards. The target is a file in the view
 * with an optional `revision`, or has the `paths` to begin with.
 */
export function rebuildPage(services: SnapshotServices): ReportKind<Shown, RebuildButton> {
  const questions: Readonly<Record<Question, (shown: Shown) => Promise<Request | undefined>>> = {
    add: async ({ paths, input }) => {
      const more = await askSources(services, paths);
      return more && { paths: [...paths, ...more], input };
    },
    remove: async ({ paths, input }) => {
      const chosen = await showQuickPick(
        paths.map(path => ({ label: shortened(basename(path)), detail: shortened(path), path })),
        { title, placeHolder: l10n.t('The source to rebuild without. No file is deleted.') },
      );
      return chosen && { paths: paths.filter(path => path !== chosen.path), input };
    },
    moment: async ({ paths, input }) => {
      const at = await askMoment(input.at);
      return at === undefined ? undefined : { paths, input: { ...input, at: at.trim() || undefined } };
    },
    smaller: async ({ paths, input }) => {
      const choice = await askSmaller();
      return choice && { paths, input: { ...input, ...choice } };
    },
    include: async ({ paths, input }) => {
      const prefix = await showInputBox({
        title,
        prompt: l10n.t(
          'Include the keys with this prefix although they may have been deleted. Leaving this empty includes all of them.',
        ),
        validateInput: validatePrefix,
      });
      return prefix === undefined
        ? undefined
        : { paths, input: { ...input, include: [...(input.include ?? []), prefix] } };
    },
  };
  return {
    title,
    icon: 'archive',
    exported: { title: l10n.t('Export the Report'), suffix: 'rebuild', formats: ({ answer }) => answer.formats },
    view: ({ content }) => content.answer.report,
    run: async target => {
      const { connectionId, revision, paths: given } = isRecord(target) ? target : {};
      const { configuration } = services.connections.find(String(connectionId)) ?? {};
      const givenPaths: readonly unknown[] = Array.isArray(given) ? given : [];
      const known = configuration ? filesOf(configuration) : givenPaths.map(String);
      const paths = known.length > 0 ? known : await askSources(services, []);
      const input = { at: revision === undefined ? undefined : String(revision) };
      // No connection can have this id.
      const subject = { id: `:rebuild ${paths?.[0]}`, name: basename(paths?.[0] ?? ''), endpoints: [] };
      return paths && { configuration: subject, content: await rebuild(services, { paths, input }) };
    },
    act: async ({ id }, { content }, change) => {
      if (id === 'write') {
        // The dialog has asked whether to replace a file.
        const file = await choosePath(title, 'rebuilt', false);
        if (file) {
          change(await rebuild(services, content, { file, overwrite: true }));
        }
      } else if (id === 'plan') {
        await planRestore(services, content.answer.result.path);
      } else {
        const request = await questions[id](content);
        if (request) {
          change(await rebuild(services, request));
        }
      }
    },
  };
}

async function planRestore(services: SnapshotServices, path: string | undefined): Promise<void> {
  if (path !== undefined && (await open(services, vscode.Uri.file(path), undefined))) {
    await vscode.commands.executeCommand(commands.planRestore, { connectionId: snapshotEntry(path, []).id });
  }
}

async function rebuild(
  services: SnapshotServices,
  { paths, input }: Request,
  output: Request['input'] = {},
): Promise<Shown> {
  const progressTitle =
    output.file === undefined
      ? l10n.t("Reading all of '{0}'", shortened(basename(paths[0] ?? '')))
      : l10n.t("Writing '{0}'", shortened(basename(output.file)));
  const answer = await withWindowHost(services, progressTitle, host =>
    withSurvivingFiles(paths, host.signal, files =>
      runCapability(rebuildCapability, files, { ...input, ...output }, host),
    ),
  );
  // A time such as "30m" would name a later revision with each run.
  return { paths, input: { ...input, at: input.at && String(answer.result.revision) }, answer };
}

async function askSources(
  { connections }: SnapshotServices,
  known: readonly string[],
): Promise<readonly string[] | undefined> {
  const opened = connections.all
    .filter(each => !isSample(each))
    .flatMap(({ configuration: { name, file } }) =>
      file && !known.includes(file.path)
        ? [{ label: shortened(name), detail: shortened(file.path), path: file.path }]
        : [],
    );
  const items: readonly (vscode.QuickPickItem & { readonly isFolder?: boolean; readonly path?: string })[] = [
    {
      label: l10n.t('Data Directory…'),
      detail: l10n.t('Of a member that is stopped, or a copy. It can be corrupted.'),
      isFolder: true,
    },
    {
      label: l10n.t('Snapshot or Archive…'),
      detail: l10n.t('A backup fills what is unreadable. Of a cluster that still runs, save a snapshot first.'),
    },
    ...opened,
  ];
  const chosen = await showQuickPick(items, {
    title,
    placeHolder: l10n.t('What is left of the cluster? You can add more afterwards.'),
  });
  if (!chosen || chosen.path !== undefined) {
    return chosen && [chosen.path as string];
  }
  // Windows and Linux cannot offer files and folders in one dialog.
  const { isFolder = false } = chosen;
  const uris = await showFileDialog({
    kind: 'open',
    title,
    canSelectMany: true,
    canSelectFiles: !isFolder,
    canSelectFolders: isFolder,
  });
  return uris.length > 0 ? uris.map(({ fsPath }) => fsPath) : undefined;
}

function askMoment(value: string | undefined): Thenable<string | undefined> {
  const examples = l10n.t('The last revision or time to include: 1469, 30m, 02:40 or 2026-12-24T02:40:00Z.');
  return showInputBox({
    title,
    value: value ?? '',
    prompt: `${examples} ${l10n.t('Leaving this empty includes everything.')}`,
    validateInput: text =>
      text.trim() === '' || (parseRevision(text) ?? parseTime(text)) !== undefined ? undefined : examples,
  });
}

async function askSmaller(): Promise<Request['input'] | undefined> {
  const items = [
    { label: l10n.t('Keep Everything'), without: [], withoutHistory: false },
    { label: l10n.t('Without History'), without: [], withoutHistory: true },
    {
      label: l10n.t('Without History and a Prefix…'),
      description: l10n.t('Events, or a resource that has flooded etcd'),
      withoutHistory: true,
    },
  ];
  const chosen = await showQuickPick(items, { title });
  if (!chosen || chosen.without) {
    return chosen && { without: chosen.without, withoutHistory: chosen.withoutHistory };
  }
  const prefix = await showInputBox({
    title,
    value: '/registry/events/',
    prompt: l10n.t('Leave out the keys with this prefix'),
    validateInput: validatePrefix,
  });
  return prefix ? { without: [prefix], withoutHistory: true } : undefined;
}
