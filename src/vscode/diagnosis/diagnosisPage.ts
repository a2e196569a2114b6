import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import type { AnswerOf } from '#capabilities/answer';
import { type DiagnosisButton, diagnoseCapability } from '#capabilities/diagnosis/index';
import { runCapability } from '#capabilities/runCapability';
import { isRecord } from '#core/base/collections';
import { commands } from '#manifest/commands';
import { about } from '#report/buttons';
import { shortened } from '#report/messageText';
import { gatherDiagnostics, sourcesOfConnection } from '#sources/diagnostics/gatherDiagnostics';
import { isDataDirectory } from '#sources/diagnostics/localDiagnostics';
import { type TemporaryFolder, temporaryFolder } from '#sources/files/temporaryFolder';
import { programTools } from '../shared/connections/remotePrompts';
import { checkOnThisMachine } from '../shared/dialogs/fileDialog';
import type { ReportKind } from '../shared/panels/reportTabs';
import { withWindowHost } from '../shared/runInWindow';
import type { Services } from '../shared/services';
import { askContext, askDiagnostics, askNodes, type ChosenDiagnostics, diagnosticsOfFiles } from './askDiagnostics';

interface Diagnosed {
  readonly answer: AnswerOf<typeof diagnoseCapability>;
  readonly diagnostics: ChosenDiagnostics;
  /** Where each text is on this machine, by its name. Those that were fetched or unpacked are in `copies`. */
  readonly paths: ReadonlyMap<string, string>;
  readonly copies: TemporaryFolder;
}

/** The id of the one tab for diagnostic data that belongs to no connection. No connection can have it. */
const looseId = ':diagnosis';

export function diagnosisPage(services: Services): ReportKind<Diagnosed, DiagnosisButton> {
  /** What each open tab shows. */
  const shown = new Map<string, Diagnosed>();
  const diagnose = async (diagnostics: ChosenDiagnostics) => {
    const content = await read(services, diagnostics);
    const id = diagnostics.connectionId ?? looseId;
    await shown.get(id)?.copies.remove();
    shown.set(id, content);
    return { configuration: { id, name: diagnostics.name, endpoints: [] }, content };
  };
  const collectDiagnostics = (target: unknown, selected: unknown) => {
    if (target instanceof vscode.Uri) {
      const files =
        Array.isArray(selected) && selected.length > 0 && selected.every(each => each instanceof vscode.Uri)
          ? selected
          : [target];
      return checkOnThisMachine(files) ? diagnosticsOfFiles(files) : undefined;
    }
    const id = isRecord(target) && typeof target.connectionId === 'string' ? target.connectionId : '';
    const { configuration } = services.connections.find(id) ?? {};
    const ofConnection = configuration && {
      ...shown.get(id)?.diagnostics,
      ...sourcesOfConnection(configuration),
      name: configuration.name,
      connectionId: id,
    };
    return shown.get(id)?.diagnostics ?? ofConnection ?? askDiagnostics(services);
  };
  return {
    title: diagnoseCapability.title,
    icon: 'pulse',
    exported: { title: l10n.t('Export the Report'), suffix: 'diagnosis', formats: ({ answer }) => answer.formats },
    view: ({ content, takenAt }) => ({ ...content.answer.report, takenAt }),
    run: async (target, selected) => {
      const diagnostics = await collectDiagnostics(target, selected);
      return diagnostics && diagnose(diagnostics);
    },
    act: async (button, { content }, change) => {
      const add = (more: ChosenDiagnostics | undefined) =>
        more && diagnose(joined(content.diagnostics, more)).then(result => change(result.content));
      switch (button.id) {
        case 'openLine':
          return openLine(content, button[about]);
        case 'addFiles':
          return add(await askDiagnostics(services));
        case 'addNodes':
          return add(await askNodes(button[about]));
        case 'addPods':
          return add(await askContext(services));
        case 'planRepair':
          return vscode.commands.executeCommand(commands.repair, {
            ...button[about],
            hosts: content.diagnostics.hosts,
          });
        case 'planRebuild': {
          const paths = content.diagnostics.paths ?? [];
          const areDirectories = await Promise.all(paths.map(isDataDirectory));
          return vscode.commands.executeCommand(commands.rebuildSnapshot, {
            paths: paths.filter((_, at) => areDirectories[at]),
          });
        }
      }
    },
    closed: ({ connectionId, content }) => {
      shown.delete(connectionId);
      content.copies.remove().catch(error => services.log.error('Deleting the copies of a diagnosis', error));
    },
  };
}

function joined(first: ChosenDiagnostics, second: ChosenDiagnostics): ChosenDiagnostics {
  const both = <T>(a: readonly T[] = [], b: readonly T[] = []) => [...new Set([...a, ...b])];
  const texts = second.texts?.map(({ name, content }) => ({
    name: `${name} ${(first.texts?.length ?? 0) + 1}`,
    content,
  }));
  return {
    ...first,
    paths: both(first.paths, second.paths),
    texts: both(first.texts, texts),
    hosts: both(first.hosts, second.hosts),
    endpoints: both(first.endpoints, second.endpoints),
    login: second.login ?? first.login,
    pods: second.pods ?? first.pods,
  };
}

async function read(services: Services, diagnostics: ChosenDiagnostics): Promise<Diagnosed> {
  const { log } = services;
  const copies = await temporaryFolder();
  const opens = { folder: copies.path, paths: new Map<string, string>() };
  try {
    const answer = await withWindowHost(services, l10n.t("Diagnosing '{0}'", shortened(diagnostics.name)), host => {
      const files = gatherDiagnostics(diagnostics, { signal: host.signal, opens, programs: programTools(log) });
      return runCapability(diagnoseCapability, files, {}, host);
    });
    const diagnosis = answer.result;
    log.info(
      `Diagnosed ${diagnosis.cluster.files.length} files: ${diagnosis.causes.map(({ id }) => id).join(', ') || 'no cause'}`,
    );
    return { answer, diagnostics, paths: opens.paths, copies };
  } catch (error) {
    await copies.remove();
    throw error;
  }
}

async function openLine(
  { paths }: Diagnosed,
  { file, line }: { readonly file: string; readonly line: number },
): Promise<void> {
  const path = paths.get(file);
  const selection = new vscode.Range(line - 1, 0, line, 0);
  // Unlike `showTextDocument`, this also opens files above 50 MB. `default` keeps other extensions from opening hostile
  // text.
  if (path) {
    await vscode.commands.executeCommand('vscode.openWith', vscode.Uri.file(path), 'default', {
      selection,
      viewColumn: vscode.ViewColumn.Beside,
      preview: true,
    });
  }
}
