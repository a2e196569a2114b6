import { basename, dirname } from 'node:path';
import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import {
  canCreateNextFile,
  isComplete,
  isWrittenByAll,
  type RolloutButton,
  type RolloutFacts,
  rolloutView,
} from '#capabilities/encryption/index';
import { readConfiguration, readHashedConfiguration } from '#capabilities/encryption/shared/readConfiguration';
import { presentItems } from '#core/base/collections';
import { DisposableOwner } from '#core/base/disposable';
import type { ConnectionConfiguration } from '#core/connections/connectionConfiguration';
import { allKeyNames } from '#core/encryption/encryptionConfiguration';
import { nextRolloutFile, rolloutStage } from '#core/encryption/rolloutStage';
import { commands } from '#manifest/commands';
import { errorSentence } from '#report/errors/errorSentences';
import { numberText } from '#report/messageText';
import type { ReportView } from '#report/reportView';
import { authorOfReport } from '#report/writers/reportAuthor';
import { askConfigurationFile } from '../../shared/atRest/askConfigurationFile';
import { liveStore } from '../../shared/connections/connectedSource';
import type { Connection } from '../../shared/connections/connection';
import { chooseCluster } from '../../shared/dialogs/chooseConnection';
import { confirmDanger } from '../../shared/dialogs/confirmation';
import {
  showInformationMessage,
  showQuickPick,
  showWarningMessage,
  withCancellableProgress,
} from '../../shared/dialogs/dialogs';
import { saveReport } from '../../shared/dialogs/saveReport';
import { type ReportTab, ReportTabs } from '../../shared/panels/reportTabs';
import type { Services } from '../../shared/services';
import { createConfiguration } from './createConfiguration';
import type { Rollout, RolloutMemory } from './rolloutMemory';
import { RolloutRun } from './rolloutRun';
import { saveKeyFile } from './saveKeyFile';

const title = () => l10n.t('Rotate Encryption Key');

/** The rollouts that this window follows, one tab per connection. */
export class KeyRollouts extends DisposableOwner {
  readonly tabs: ReportTabs<void, RolloutButton>;
  private readonly runs = new Map<string, RolloutRun>();
  private readonly remembered = new WeakMap<RolloutRun, Rollout>();

  constructor(
    private readonly services: Services,
    private readonly memory: RolloutMemory,
  ) {
    super();
    this.tabs = this.disposables.add(
      new ReportTabs<void, RolloutButton>(services, 'keyRollout', {
        icon: 'key',
        view: tab => this.viewOf(tab),
        act: (action, tab) => this.act(action, tab),
        restore: () => undefined,
        closed: ({ connectionId }) => {
          this.runs.get(connectionId)?.stop();
          this.runs.delete(connectionId);
        },
      }),
    );
    this.disposables.add(
      services.connections.onDidChangeState(({ configuration: { id }, state }) => {
        if (state.kind === 'connected' && this.runs.get(id)?.error !== undefined) {
          this.start(id);
        }
      }),
    );
  }

  /**
   * Shows the rollout of a connection. If there is none, asks for a new key, or for the file that is being rolled out.
   */
  async rotate(target: unknown): Promise<void> {
    const connection = await chooseCluster(this.services, target, title());
    if (!connection) {
      return;
    }
    if (this.memory.get(connection.configuration)) {
      this.start(connection.configuration.id);
      this.tabs.show(connection.configuration, undefined);
      return;
    }
    // Whether the cluster has encrypted objects decides which file it needs.
    await liveStore(this.services.connections, connection.configuration.id);
    const choices = [
      {
        label: l10n.t('New Key…'),
        iconPath: new vscode.ThemeIcon('add'),
        detail: l10n.t('Create an EncryptionConfiguration with a new key, and follow its rollout'),
        ask: () => createConfiguration(this.services, connection),
      },
      {
        label: l10n.t('Rollout That Has Begun…'),
        iconPath: new vscode.ThemeIcon('eye'),
        detail: l10n.t('Choose the new EncryptionConfiguration, and follow its rollout'),
        ask: () => askForRollout(this.memory),
      },
    ];
    const rollout = await (
      await showQuickPick(choices, { title: title(), placeHolder: l10n.t('Choose how to begin'), ignoreFocusOut: true })
    )?.ask();
    if (rollout) {
      await this.follow(connection, rollout);
    }
  }

  /** Shows a new rollout in the tab of its connection. */
  async follow(connection: Connection, rollout: Rollout, cleanSince?: bigint): Promise<void> {
    await this.memory.set(connection.configuration, rollout);
    await this.memory.noteFile(rollout);
    this.start(connection.configuration.id, cleanSince);
    this.tabs.show(connection.configuration, undefined);
  }

  private start(connectionId: string, cleanSince?: bigint): RolloutRun | undefined {
    const configuration = this.services.connections.find(connectionId)?.configuration;
    const rollout = configuration && this.memory.get(configuration);
    this.runs.get(connectionId)?.stop();
    if (!rollout) {
      this.runs.delete(connectionId);
      return undefined;
    }
    const run: RolloutRun = new RolloutRun(
      this.services,
      connectionId,
      rollout,
      () => {
        this.remember(configuration, run);
        this.tabs.update(connectionId);
      },
      () => {
        this.start(connectionId);
        this.tabs.update(connectionId);
      },
      cleanSince,
    );
    this.runs.set(connectionId, run);
    void run.run();
    return run;
  }

  private remember(configuration: ConnectionConfiguration, run: RolloutRun): void {
    const { rollout } = run;
    if (this.runs.get(configuration.id) === run && this.remembered.get(run) !== rollout) {
      this.remembered.set(run, rollout);
      this.memory
        .set(configuration, rollout)
        .catch((error: unknown) => this.services.log.error('Remembering a key rollout', error));
    }
  }

  private viewOf({ connectionId, name }: ReportTab<void>): ReportView<RolloutButton> {
    // A tab of an earlier window has no run yet.
    const run = this.runs.get(connectionId) ?? this.start(connectionId);
    const problem = run?.error === undefined ? undefined : errorSentence(run.error, this.services.connections);
    return run?.facts ? rolloutView(run.facts, { name, problem }) : emptyView(name, problem, run !== undefined);
  }

  private async act({ id }: RolloutButton, tab: ReportTab<void>): Promise<void> {
    const { connectionId } = tab;
    switch (id) {
      case 'audit':
        return vscode.commands.executeCommand(commands.auditEncryption, {
          connectionId,
          configurationFile: this.runs.get(connectionId)?.rollout.path,
        });
      case 'export':
        return this.export(tab);
      case 'again':
        this.start(connectionId);
        return this.tabs.update(connectionId);
      case 'end':
        return this.end(connectionId);
      case 'nextFile':
        return this.createNextFile(connectionId);
    }
  }

  private async export(tab: ReportTab<void>): Promise<void> {
    const { connectionId, name } = tab;
    const { facts } = this.runs.get(connectionId) ?? {};
    const connection = this.services.connections.find(connectionId);
    const question = { title: l10n.t('Export the Rollout'), name: `key-rollout-${name}` };
    await saveReport(question, () => {
      const view = this.viewOf(tab);
      const rows = [
        [l10n.t('Connection'), name],
        [l10n.t('Endpoints'), connection?.configuration.endpoints.join(', ') ?? ''],
        [l10n.t('Revision'), String(facts?.use?.revision ?? '')],
        [l10n.t('EncryptionConfiguration'), facts?.file.path ?? ''],
        [l10n.t('Its SHA-256 hash'), facts?.file.hash ?? ''],
        [l10n.t('Time'), new Date().toISOString()],
        [l10n.t('Made by'), authorOfReport()],
      ];
      const about = { title: l10n.t('About This Report'), table: { rows: rows.map(row => row.map(text => [text])) } };
      return { ...view, sections: [about, ...view.sections] };
    });
  }

  private async end(connectionId: string): Promise<void> {
    const connection = this.services.connections.find(connectionId);
    const facts = this.runs.get(connectionId)?.facts;
    const question =
      facts && isComplete(facts)
        ? {
            message: l10n.t('Has every API server loaded {0}?', basename(facts.file.path)),
            detail: l10n.t(
              'Then the rollout is complete. Keep the earlier files as long as you keep backups of etcd that need them.',
            ),
          }
        : {
            message: l10n.t('Stop following this rollout?'),
            detail: l10n.t(
              'It is not complete. No file and no object is changed. To follow it again, choose the file that the API servers have loaded.',
            ),
          };
    if (connection && (await confirmDanger({ ...question, confirmLabel: l10n.t('Stop Following') }))) {
      this.runs.get(connectionId)?.stop();
      await this.memory.set(connection.configuration, undefined);
      this.tabs.close(connectionId);
    }
  }

  /** Creates the file for the next stage. */
  private async createNextFile(connectionId: string): Promise<void> {
    const run = this.runs.get(connectionId);
    const connection = this.services.connections.find(connectionId);
    if (!connection || !run?.facts || !(await confirmDanger(questionFor(run.facts)))) {
      return;
    }
    const previous = run.rollout.path;
    const question = { title: title(), name: nextName(previous), folder: vscode.Uri.file(dirname(previous)) };
    const path = await saveKeyFile(question, () => this.nextFile(connectionId, run));
    if (path !== undefined) {
      await this.follow(connection, { ...run.rollout, path, previous }, run.facts?.use?.cleanSince);
      void showInformationMessage(l10n.t('Created {0}. The next step is to load it on every API server.', path));
    }
  }

  /**
   * Returns the content of the next file, or undefined if it would do harm: the cluster and the file can have changed
   * while the user was asked.
   */
  private async nextFile(connectionId: string, run: RolloutRun): Promise<string | undefined> {
    const { facts, rollout } = run;
    const { configuration, hash } = await readHashedConfiguration(rollout.path);
    if (!facts || hash !== facts.file.hash || !canCreateNextFile(facts)) {
      void showWarningMessage(
        l10n.t('Nothing was created: the file or the cluster has changed. Check the page, and try again.'),
      );
      this.start(connectionId);
      return undefined;
    }
    const text = nextRolloutFile(configuration, rollout.keyName);
    const unreadable = await withCancellableProgress(
      l10n.t('Checking that API servers can read all objects with the next file'),
      (_report, signal) => run.unreadableWith(text, signal),
    );
    if (unreadable > 0) {
      void showWarningMessage(
        l10n.t(
          'Nothing was created: with the next file, API servers could not read {0} objects. Run the audit to see which.',
          numberText(unreadable),
        ),
      );
      return undefined;
    }
    return text;
  }
}

async function askForRollout(memory: RolloutMemory): Promise<Rollout | undefined> {
  const placeHolder = l10n.t('Choose the EncryptionConfiguration that is being rolled out');
  const answer = await askConfigurationFile({ title: title(), placeHolder });
  if (answer?.file === undefined) {
    return undefined;
  }
  const known = memory.keyOfFile(answer.file);
  if (known !== undefined) {
    return { path: answer.file, keyName: known };
  }
  const configuration = await readConfiguration(answer.file);
  const choices = allKeyNames(configuration).map(label => ({
    label,
    description: rolloutStage(configuration, label) === 'read' ? l10n.t('only decrypts') : l10n.t('encrypts'),
  }));
  if (choices.length === 0) {
    void showWarningMessage(l10n.t('{0} has no keys.', answer.file));
    return undefined;
  }
  const chosen = await showQuickPick(choices, {
    title: title(),
    placeHolder: l10n.t('Choose the new key'),
    ignoreFocusOut: true,
  });
  return chosen && { path: answer.file, keyName: chosen.label };
}

function questionFor(facts: RolloutFacts): Parameters<typeof confirmDanger>[0] {
  const { file } = facts;
  if (file.stage === 'read') {
    return {
      message: l10n.t('Has every API server loaded {0}?', basename(file.path)),
      detail: l10n.t(
        'With the next file, API servers encrypt with the new key. One that has not loaded this file cannot read what they write.',
      ),
      confirmLabel: l10n.t('Create Next File'),
    };
  }
  const sentences = presentItems([
    !isWrittenByAll(facts) &&
      l10n.t(
        'Not every API server has been checked. One that still uses an earlier key would write objects that the others cannot read.',
      ),
    l10n.t(
      'API servers with the new file can read only what is encrypted with the key {key}. Keep {file} for backups that need the earlier keys.',
      { key: file.keyName, file: basename(file.path) },
    ),
  ]);
  return {
    message: l10n.t('Create a file without the earlier keys?'),
    detail: sentences.join(' '),
    confirmLabel: l10n.t('Create Last File'),
  };
}

/** Returns `x.step-2` for the files `x.yaml` and `x.step-1.yaml`. */
function nextName(path: string): string {
  const [, name = '', step = '1'] = /^(.*?)(?:\.step-(\d+))?(?:\.[^.]*)?$/.exec(basename(path)) ?? [];
  return `${name}.step-${Number(step) + 1}`;
}

/** Returns the page before the file was read, and after the rollout has ended. */
function emptyView(name: string, problem: string | undefined, isStarting: boolean): ReportView {
  return {
    title: l10n.t('Key Rollout'),
    facts: [name],
    verdict: {
      level: problem === undefined ? 'information' : 'warning',
      sentence: problem ?? (isStarting ? l10n.t('Reading the file.') : l10n.t('No rollout is being followed.')),
      detail: '',
    },
    sections: [],
    actions: isStarting ? [{ id: 'again', label: l10n.t('Try Again') }] : [],
  };
}
