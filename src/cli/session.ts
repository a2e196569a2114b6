import { setMaxListeners } from 'node:events';
import type { AtRest } from '#capabilities/encryption/shared/atRestValues';
import { errorAbout } from '#capabilities/errorAbout';
import type { Source } from '#capabilities/source';
import { emptyBytes } from '#core/base/bytes';
import { type ErrorCode, hasCode, isEtcdscopeError } from '#core/base/errors';
import { isLoopback } from '#core/base/localAddresses';
import { shortened } from '#report/messageText';
import { SettingError } from '#sources/etcdctl/givenSettings';
import { removeLeftovers } from '#sources/files/temporaryFolder';
import type { SudoQuestion } from '#sources/tunnels/sudoPasswords';
import type { ProgramTools } from '#sources/tunnels/tunnelPrograms';
import { reviewOptions } from './etcdctlOptions';
import { OpenedSources } from './openedSources';
import { guardByAsking, guardBySpelling, type PasswordGuard } from './passwordGuard';
import { terminalPodApprover } from './podApprover';
import { type SourceOptions, usesDefaultEndpoint } from './sourceOptions';
import { Terminal, UsageError } from './terminal';
import { describeUnusedFiles } from './unusedFiles';

/** The exit codes of the program. 130 is what shells report for Ctrl+C. */
export const exitCodes = { good: 0, failed: 1, error: 2, interrupted: 130 } as const;

/**
 * The limit of listeners on the abort signal. Each concurrent read adds one, and Node.js prints a warning at more than
 * ten.
 */
const maxListeners = 1000;

const diagnoseHint = 'If etcd is down, etcdscope diagnose finds out why.';

/** Advice for the command line, by error code. It replaces the advice to edit a connection in VS Code. */
const hints: { readonly [Code in ErrorCode]?: string } = {
  'connection.refused': diagnoseHint,
  'cluster.noLeader': `Without a leader, get, list and export still work with --consistency s. ${diagnoseHint}`,
  'tls.wrongHost': 'Or give a name that it has with --tls-server-name.',
  'connection.plaintextToTls': 'Give the certificates with --cacert, --cert and --key.',
  'tls.unknownAuthority': 'Give the CA certificate of this cluster with --cacert.',
  'tls.clientCertificateRequired': 'Give a client certificate with --cert and --key.',
  'tls.badPassphrase': 'Without a terminal, set ETCDSCOPE_KEY_PASSPHRASE.',
  'file.noTemporaryFolder': 'Set TMPDIR to a folder that you can write to.',
  'auth.required': 'Give one with --user.',
  'auth.notEnabled': 'Omit --user and ETCDCTL_USER.',
  'call.timeout': 'To wait longer, use --command-timeout.',
  'encryption.keyMissing': 'Give the file with --encryption-configuration.',
  'encryption.locked': 'Use --encryption-configuration, or -o raw for the stored bytes.',
};

export interface Failure {
  readonly code: ErrorCode | 'usage' | 'internal';
  readonly message: string;
}

/** One run of the program: its streams, what it has opened, and how it ends. */
export class Session {
  private readonly controller = new AbortController();
  private readonly disposables: { dispose(): void }[] = [];
  private opened: OpenedSources | undefined;
  private isInterrupted = false;
  private areSettingsReviewed = false;
  readonly signal = this.controller.signal;
  /**
   * If the reader of the output exits, the command stops, unless it is changing a cluster: that would leave the change
   * half done.
   */
  readonly terminal = new Terminal(() => {
    if (!this.isChanging) {
      this.controller.abort();
    }
  });
  private readonly askAboutPassword = guardByAsking(this.terminal, this.signal);
  /** Every password that a command sends to etcd passes this first. */
  readonly guardPassword: PasswordGuard = (configuration, user) =>
    (this.terminal.canAsk && !this.options.isUnattended ? this.askAboutPassword : guardBySpelling)(configuration, user);
  /** For ssh. It asks its own questions in the terminal. */
  readonly programs = {
    sudo: {
      ask: this.terminal.canAsk ? (question, signal) => this.askForSudo(question, signal) : undefined,
      accepted: new Map(),
      refusals: new Map(),
    },
  } satisfies ProgramTools;
  options: SourceOptions & { readonly dryRun?: boolean } = {};
  isJson = false;
  /** True if the command line has `--`, after which no option can be added. */
  hasRest = false;
  /** True once the command has begun to write to a cluster. */
  isChanging = false;
  /** The file with a text that the user has edited, until it is saved. */
  editedFile: string | undefined;
  exitCode: number = exitCodes.good;

  constructor() {
    setMaxListeners(maxListeners);
    setMaxListeners(maxListeners, this.signal);
    for (const name of ['SIGINT', 'SIGTERM', 'SIGHUP']) {
      process.on(name, () => this.interrupt());
    }
  }

  get sources(): OpenedSources {
    const { options, terminal, signal } = this;
    this.opened ??= new OpenedSources(options, terminal, signal, {
      reviewSettings: () => this.reviewSettings(),
      warn: terminal.warn,
      podApprover: terminalPodApprover(options, terminal, signal),
      guardPassword: this.guardPassword,
      sudo: this.programs.sudo,
    });
    return this.opened;
  }

  /**
   * Names the settings of etcdctl that have no effect, once. Call it before a cluster is opened.
   * @throws SettingError for one that is refused.
   */
  reviewSettings(): void {
    if (!this.areSettingsReviewed) {
      reviewOptions(this.options).forEach(this.terminal.warn);
      this.areSettingsReviewed = true;
    }
  }

  /** Names the files of the options that a command has not used. Call it when the command has its answer. */
  async reportUnusedFiles(): Promise<void> {
    const use = { opened: this.opened?.all ?? [], hasUsedClusterOptions: this.areSettingsReviewed };
    (await describeUnusedFiles(this.options, use)).forEach(this.terminal.warn);
  }

  /** Returns what decrypts and encrypts the values of a connection. */
  async atRestOf(source: Source): Promise<AtRest> {
    const { encryptionConfigurationFile: file } = source.configuration;
    const { openAtRest, readConfiguration } = await import('#capabilities/encryption/shared/index');
    if (file !== undefined) {
      // An invalid file fails the command. Otherwise, values would stay encrypted without an explanation.
      await readConfiguration(file, source.wholeReader);
    }
    const atRest = openAtRest(source);
    this.disposables.push(atRest);
    return atRest;
  }

  /** Deletes what killed runs have left on the disk, and names the files that they did not complete. Never rejects. */
  async cleanUp(): Promise<void> {
    // A read-only file system has no leftovers, and must not fail the command.
    for (const path of await removeLeftovers().catch(() => [])) {
      this.terminal.warn(
        `An earlier run was interrupted while it wrote ${shortened(path)}. Any file with this name is an older one.`,
      );
    }
  }

  /** Reports the error that ends a command. */
  async fail(error: unknown): Promise<void> {
    if (hasCode(error, 'cancelled') && this.terminal.isClosed) {
      return;
    }
    const failure = await this.describeFailure(error);
    this.warnAbout(failure);
    this.exitCode = chooseExitCode(failure.code);
  }

  async describeFailure(error: unknown): Promise<Failure> {
    const code = classifyError(error);
    const all = this.opened?.all ?? [];
    // These errors have no endpoint by which they could name their source.
    const connectionId =
      all.length === 1 && /^(revision\.|tls\.|key\.conflict|configuration\.)/.test(code)
        ? all[0]?.configuration.id
        : undefined;
    const named = connectionId === undefined ? error : errorAbout(error, { connectionId, prefix: emptyBytes });
    const { plainSentence } = await import('#report/errors/plainSentence');
    const sentence = isUsageError(error) ? error.message : plainSentence(named, { all });
    const message = [sentence, describeProxy(error), this.chooseHint(error)].filter(Boolean).join(' ');
    return { code, message };
  }

  /** Closes everything, and sets the exit code of the process. */
  async end(): Promise<void> {
    const { terminal } = this;
    terminal.clearProgress();
    for (const each of this.disposables) {
      each.dispose();
    }
    await this.opened?.close();
    if (terminal.failure) {
      this.warnAbout({ code: 'file.unwritable', message: `The output cannot be written (${terminal.failure.code}).` });
    }
    // Once a change has begun, the exit code is about the change.
    process.exitCode = terminal.failure && !this.isChanging ? exitCodes.error : this.exitCode;
  }

  private warnAbout(error: Failure): void {
    this.terminal.warn(this.isJson ? JSON.stringify({ error }) : error.message);
  }

  private chooseHint(error: unknown): string | undefined {
    if (!isEtcdscopeError(error) || (error.code === 'tls.wrongHost' && !error.facts.names)) {
      return undefined;
    }
    if (error.code === 'connection.refused' && this.options.ssh?.length === 1) {
      return `If the cluster has other nodes, add --ssh for one of them. ${diagnoseHint}`;
    }
    if (error.code === 'connection.refused' && usesDefaultEndpoint(this.options) && !this.options.connection) {
      return `If it runs elsewhere, use --endpoints, --ssh or --kube-context. ${diagnoseHint}`;
    }
    return hints[error.code];
  }

  private askForSudo({ host, wasRefused }: SudoQuestion, signal: AbortSignal): Promise<string | undefined> {
    const refusal = wasRefused ? 'sudo did not accept the password.\n' : '';
    return this.terminal.askSecret(`${refusal}Password for sudo on ${host} (Enter to continue without root):`, signal);
  }

  private interrupt(): void {
    if (this.isChanging) {
      this.terminal.warn('Stopping after the current step.');
    } else if (this.isInterrupted) {
      process.exit(exitCodes.interrupted);
    }
    this.isInterrupted = true;
    this.controller.abort();
  }
}

function classifyError(error: unknown): Failure['code'] {
  if (isEtcdscopeError(error)) {
    return error.code;
  }
  return isUsageError(error) ? 'usage' : 'internal';
}

function isUsageError(error: unknown): error is Error {
  return error instanceof UsageError || error instanceof SettingError;
}

/** etcdctl dials through this proxy, unless the member is on this machine (grpc/grpc-go, Documentation/proxy.md). */
function describeProxy(error: unknown): string | undefined {
  const variable = ['HTTPS_PROXY', 'https_proxy'].find(name => process.env[name]);
  const isUnreached = hasCode(
    error,
    'connection.refused',
    'connection.hostNotFound',
    'connection.unreachable',
    'connection.timeout',
  );
  const url = isUnreached && error.facts.program === undefined ? String(error.facts.endpoint) : '';
  const host = /^https?:\/\/\[?(.*?)\]?:\d+$/.exec(url)?.[1];
  return variable && host && !isLoopback(host)
    ? `etcdscope does not use ${variable}. If this machine cannot reach the cluster directly, use --ssh.`
    : undefined;
}

function chooseExitCode(code: Failure['code']): number {
  if (code === 'key.notFound') {
    return exitCodes.failed;
  }
  return code === 'cancelled' ? exitCodes.interrupted : exitCodes.error;
}
