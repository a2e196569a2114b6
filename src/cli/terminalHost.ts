import type { Host } from '#capabilities/runCapability';
import { examineNodes, findAuditLog } from './diagnostics';
import { editInEditor } from './externalEditor';
import type { Session } from './session';
import { type Terminal, UsageError } from './terminal';

/** What a command line names besides the input and the source. */
interface CommandLine {
  /** The title of the progress. */
  readonly title: string;
  /** The parsed arguments and options. A source can be several files, of which the input has only the first. */
  readonly values: Readonly<Record<string, unknown>>;
  readonly auditLogs: readonly string[] | undefined;
}

/** Returns the host of the command line for `runCapability`. */
export function createTerminalHost(session: Session, { title, values, auditLogs }: CommandLine): Host {
  const { terminal, signal, programs } = session;
  // A health check limits its time for backups, and runs in scripts, so it asks for no further password.
  const sudo = { ...programs.sudo, ask: undefined };
  return {
    medium: 'terminal',
    signal,
    progress: share => terminal.progress(title, share),
    warn: terminal.warn,
    openSource: name => {
      const names = Object.values(values).find(value => Array.isArray(value) && value[0] === name) ?? name;
      return session.sources.named([names].flat() as string[]);
    },
    openAtRest: async (source, effect) => {
      const { encryptionConfigurationFile, kmsPlugins } = source.configuration;
      // The code is loaded only if the command can need it.
      const isNeeded = effect === 'changes' || encryptionConfigurationFile !== undefined || kmsPlugins;
      return isNeeded ? session.atRestOf(source) : undefined;
    },
    findAuditLog: async () => auditLogs && findAuditLog(auditLogs, signal),
    openBackups: async () => (await import('#sources/backups/index')).openBackupAccess({ sudo }),
    examineNodes: configuration =>
      examineNodes(configuration, { programs: { ...programs, sudo, isUnattended: true }, signal }),
    readPipe: maxBytes => terminal.readPipe(maxBytes, signal),
    askNewPassword: async (user, configuration) => {
      await session.guardPassword(configuration, user);
      return askNewPassword(terminal, user);
    },
    editText: (content, ending) => editInEditor(session, content, ending),
    createConcealer: () => undefined,
  };
}

/**
 * Asks for a new password twice, unless ETCDSCOPE_NEW_PASSWORD is set.
 * @throws UsageError if there is no terminal, or if the two answers differ.
 */
async function askNewPassword(terminal: Terminal, user: string): Promise<string> {
  const given = process.env.ETCDSCOPE_NEW_PASSWORD;
  const password = given || (await terminal.askSecret(`New password of ${user}:`));
  if (password === undefined) {
    throw new UsageError('Nothing was changed: there is no terminal to ask at. Set ETCDSCOPE_NEW_PASSWORD.');
  }
  if (!given && password !== (await terminal.askSecret('Repeat the password:'))) {
    throw new UsageError('Nothing was changed: the passwords differ.');
  }
  return password;
}
