/** The commands of `etcdscope`: one for each capability, and those about the program itself. */

import { resolve } from 'node:path';
import { Command, CommanderError, Help, Option } from 'commander';
import { agentsMayUse } from '#agents/agentAccess';
import { capabilities, capabilityNames } from '#capabilities/index';
import type { ConnectionConfiguration } from '#core/connections/connectionConfiguration';
import { version } from '#package.json';
import { frontEnd } from '#report/frontEnd';
import { textOfReport } from '#report/writers/reportText';
import { connectionProblemSentence } from '#sources/settings/connectionProblemSentence';
import { auditLogOption, collect, defineCommand } from './capabilityCommand';
import { complete, completionScript } from './completion';
import { defineDecode } from './decodeCommand';
import { addHiddenFlags, spellOutSwitches } from './etcdctlOptions';
import { examplesHelp, isKubectlPlugin, optionsHelp, programHelp, programName } from './help';
import { defineSample } from './sampleCommand';
import type { McpOptions } from './serveMcp';
import { exitCodes, Session } from './session';
import { describeMissingSettings, readSettings } from './sourceOptions';
import { differences, spellings } from './spellings';
import { UsageError } from './terminal';
import { correctWord, findMissingOperand, type Program, translateCommand } from './translateCommand';
import { formatHint } from './typedCommand';

const groups: Readonly<Record<string, string>> = {
  'upgrade-check': 'Checks what an upgrade of Kubernetes or of etcd would break.',
  snapshot: 'Saves a snapshot, checks or rebuilds one, plans a restore, or schedules backups.',
  lease: 'Lists the leases of etcd, or grants, renews or revokes one.',
  member: 'Adds, changes or removes a member, or promotes a learner.',
  access: 'Lists and changes users, roles and permissions, or enables authentication.',
};

/** As in etcdctl, each `--endpoints` adds to the list. */
function addToList(value: string, list: string | undefined): string {
  return list === undefined ? value : `${list},${value}`;
}

function formatHelp(command: Command, help: Help): string {
  if (!command.parent) {
    return programHelp();
  }
  const own = command.parent.parent ? undefined : differences[command.name()];
  const list = own ? `\nDifferences from etcdctl and kubectl:\n${formatList(own, help)}` : '';
  return Help.prototype.formatHelp.call(help, command, help) + list + examplesHelp(command);
}

function formatList(sentences: readonly string[], help: Help): string {
  const width = (help.helpWidth ?? 80) - '  - '.length;
  return sentences.map(sentence => `  - ${help.boxWrap(sentence, width).replaceAll('\n', '\n    ')}\n`).join('');
}

function formatDifferences(help: Help): string {
  const refused = Object.keys(spellings).filter(name => spellings[name]?.refused);
  const sections = Object.entries({ ...differences, 'Not supported': [`${refused.join(', ')}.`] });
  const lists = sections.map(([title, sentences]) => `\n${title}:\n${formatList(sentences, help)}`);
  return `Most commands of etcdctl and kubectl get work as you know them. These differ.\n${lists.join('')}`;
}

function createProgram(session: Session): Program {
  const { terminal } = session;
  const program = new Command(programName)
    .version(version)
    .exitOverride()
    .helpCommand(false)
    .configureHelp({ formatHelp, subcommandTerm: command => command.name() })
    .configureOutput({
      writeOut: text => void terminal.print(text),
      outputError: () => undefined,
      getOutHelpWidth: () => terminal.text.columns ?? 80,
    })
    .option('--endpoints <urls>', 'The members to connect to, with commas. Default: 127.0.0.1:2379', addToList)
    .option('-d, --discovery-srv <domain>', 'A domain whose SRV records name the members.')
    .option('--metrics-endpoints <urls>', 'Their --listen-metrics-urls, if the usual ports serve no metrics.')
    .option('--cacert <file>', 'The certificate of the CA.')
    .option('--cert <file>', 'The client certificate.')
    .option('--key <file>', 'The key of the client certificate.')
    .option(
      '--tls-server-name <name>',
      'The name in the certificate of the server, if it is not the host of the endpoint.',
    )
    .option('--user <name[:password]>', 'The user. Without a password, it is asked for.')
    .option('--password <text>', 'The password. Prefer ETCDCTL_PASSWORD: other users can see options.')
    .option(
      '--ssh <host>',
      'A control plane node, also several times. Its endpoints and certificates are found there. With --endpoints, only a tunnel.',
      collect,
    )
    .option('--kube-context <name>', 'A context of kubectl, for an etcd that runs in pods.')
    .option(
      '--context <name>',
      'The same as --kube-context. As a plugin of kubectl, the default is its current context.',
    )
    .option('--kubeconfig <file>', 'The kubeconfig that kubectl uses.')
    .option('--kube-namespace <name>', 'The namespace of those pods, if several have some.')
    .option('--create-pod', 'Reads the certificates of a kubeadm node through a short-lived Pod, without a question.')
    .option('--pod-image <image>', 'The image of that Pod. It must have sleep and cat.')
    .option(
      '--confirm <text>',
      'For production and for many keys: the text that a run without it asks for. Give it twice if a Pod and a change ask for different texts.',
      collect,
    )
    .option('-c, --connection <name>', 'A connection in the settings of VS Code.', collect)
    .option(
      '--environment <name>',
      'An environment in .etcdscope.json of the repository: its connection, and its prefix for export, diff and apply.',
    )
    .option(
      '--snapshot <file>',
      'A snapshot or a data directory, instead of a cluster. Also HOST:/FILE, or - for a pipe.',
      collect,
    )
    .option(
      '--wal <folder>',
      'A write-ahead log, instead of a cluster. --snapshot adds the keys from before it.',
      collect,
    )
    .option(
      '--encryption-configuration <file>',
      'The EncryptionConfiguration of the API servers, to decrypt values. Or a file that contains it, controlplane.yaml or secrets.yaml of Talos, the token file of k3s or RKE2, or static_kuberesources of OpenShift.',
    )
    .addOption(
      new Option('--consistency <l|s>', 'With s, reads from one member without a quorum. That can be stale.').choices([
        'l',
        's',
      ]),
    )
    .option('--command-timeout <duration>', 'The time limit of each call. Default: 10s')
    .option('--settings <file>', 'The settings.json of VS Code, if it is not in its usual place.')
    .option('--dry-run', 'Changes nothing, and writes no file.')
    .hook('preAction', (_, command) => {
      const { context, kubeconfig, kubeContext = context, ...options } = program.opts();
      if (context !== undefined && context !== kubeContext) {
        throw new UsageError('Give only one of --context and --kube-context.');
      }
      if (kubeconfig === '' || kubeContext === '') {
        throw new UsageError('The context or the kubeconfig is empty. Check the variables in the command.');
      }
      if (options.kubeNamespace !== undefined && !(kubeContext ?? kubeconfig) && !isKubectlPlugin) {
        throw new UsageError('--kube-namespace requires --kube-context. For the namespace of objects, use -n.');
      }
      // The error for a missing file would repeat it.
      if (/^K10[\da-f]*::/.test(options.encryptionConfiguration ?? '')) {
        throw new UsageError('Give the file with the token, not the token itself: other users can see options.');
      }
      if (kubeconfig !== undefined) {
        process.env.KUBECONFIG = resolve(kubeconfig);
      }
      const sendsPassword = command.parent?.name() === 'access' && command.name() !== 'show';
      session.options = {
        ...options,
        kubeContext,
        kubeconfig,
        usesKubectl: isKubectlPlugin || kubeconfig !== undefined,
        sendsPassword,
        isUnattended: command.opts().yes === true,
      };
    });
  addHiddenFlags(program);
  const definitions = new Map<Command, () => Promise<void>>();
  const defineUsed = async (_: Command, command: Command) => definitions.get(command)?.();
  program.hook('preSubcommand', defineUsed);
  for (const name of capabilityNames) {
    const [first = '', second] = name.split(' ');
    const parent =
      second === undefined
        ? program
        : (program.commands.find(each => each.name() === first) ??
          program
            .command(first)
            .description(groups[first] ?? '')
            .helpCommand(false)
            .hook('preSubcommand', defineUsed));
    const command = parent.command(second ?? first);
    definitions.set(command, async () => {
      definitions.delete(command);
      defineCommand(command, await capabilities[name](), session);
    });
  }
  defineDecode(program, session);
  defineSample(program, session);
  program
    .command('connections')
    .description('Lists the connections in the settings of VS Code, and what each requires here.')
    .action(() => listConnections(session));
  program
    .command('mcp')
    .description('Serves read-only tools for agents on the standard streams (Model Context Protocol).')
    .argument('[paths...]', 'Logs and other files of members, which agents can diagnose.')
    .addOption(auditLogOption())
    .option('--allowed-only', 'Offers a --connection only while it is allowed for agents in VS Code.')
    .action(async (paths: readonly string[], options: McpOptions) =>
      (await import('./serveMcp')).serveMcp(session, paths, options),
    );
  program
    .command('completion')
    .description('Prints the script that completes commands, options, keys, types of objects and namespaces.')
    .argument('<shell>', 'bash, zsh, fish or powershell')
    .action((shell: string) => terminal.print(completionScript(shell)));
  program
    .command('options')
    .description('Lists the options of all commands, and the exit codes.')
    .action(() => terminal.print(optionsHelp(program, terminal.text.columns ?? 80)));
  program
    .command('differences')
    .description('Lists what differs from etcdctl and kubectl.')
    .action(() => {
      const help = Object.assign(program.createHelp(), { helpWidth: terminal.text.columns ?? 80 });
      return terminal.print(formatDifferences(help));
    });
  program
    .command('version')
    .description('Prints the version of etcdscope. For the versions of etcd, run members.')
    .action(() => terminal.print(`${version}\n`));
  return { program, definitions };
}

/** Runs a command line, and sets the exit code of the process. Never rejects. */
export async function runProgram(given: readonly string[]): Promise<void> {
  frontEnd.isTerminal = true;
  const session = new Session();
  const commands = createProgram(session);
  const { program, definitions } = commands;
  const words = given[0] === 'help' || given.length === 0 ? [...given.slice(1), '--help'] : given;
  session.hasRest = words.includes('--');
  // The format is detected before the options are parsed, so that an error in them is printed as JSON too.
  session.isJson = /(^| )(-[ow][ =]?|--(output|write-out)[ =])jsonl?( |$)/.test(words.join(' '));
  try {
    if (words[0] === 'complete') {
      await complete(words.slice(1), commands, session);
      return;
    }
    const isComplete = capabilityNames.some(name => name.split(' ').every(word => words.includes(word)));
    // The help of a group lists its commands with their descriptions.
    const listed = [...definitions].filter(([{ parent }]) => !isComplete && words.includes(parent?.name() ?? ''));
    await Promise.all(listed.map(([, define]) => define()));
    await program.parseAsync(await translateCommand(spellOutSwitches(words), commands), { from: 'user' });
  } catch (error) {
    if (!(error instanceof CommanderError)) {
      await session.fail(error);
    } else if (error.code === 'commander.help') {
      session.exitCode = error.exitCode === 0 ? exitCodes.good : exitCodes.error;
    } else if (error.exitCode !== 0) {
      await session.fail(await explainParseError(error, words, commands));
    }
  } finally {
    await session.end();
  }
}

async function explainParseError(
  error: CommanderError,
  words: readonly string[],
  program: Program,
): Promise<UsageError> {
  // The value of a mistyped option can be a password.
  const withoutValue = error.message.replace(/^(error: unknown option '(?:--[\w-]*|-.)).*?'(?=\n\(Did you|$)/s, "$1'");
  const sentence = withoutValue.replace(/^error: (.)/, (_, letter: string) => letter.toUpperCase());
  const [, first = '', wrong, right] = /^(Unknown \w+ '(.*)')\n\(Did you mean (\S+)\?\)$/.exec(sentence) ?? [];
  // `del` and `delete` read their keys differently, so the hint must keep the one that was meant.
  const meant = right === 'delete' && (wrong?.length ?? 0) <= 'dell'.length ? 'del' : right;
  const corrected =
    wrong && meant ? await correctWord(spellOutSwitches(words), { wrong, right: meant }, program) : undefined;
  const hint = corrected && formatHint([corrected]);
  if (hint) {
    return new UsageError(`${first}. Did you mean this?\n  ${hint}`);
  }
  const isUnknownOption = error.code === 'commander.unknownOption';
  const missing = isUnknownOption ? await findMissingOperand(spellOutSwitches(words), program) : undefined;
  if (missing === 'value') {
    // The word is not repeated, because a value can be a secret.
    return new UsageError(
      `A word that begins with a dash was taken for an option, and put has no such option. If it is the value or the key, write all options first, and then --:\n  ${programName} put OPTIONS -- KEY VALUE\nYou can also give the value with --file, or through a pipe. For the options of put, add --help.`,
    );
  }
  if (missing === 'argument') {
    return new UsageError(
      `${sentence}\nFor the options of a command, add --help. If a key or a name begins with a dash, write all options first, and then -- before it.`,
    );
  }
  const verbs = Object.keys(spellings).flatMap(name => (name.startsWith(`${program.program.args[0]} `) ? [name] : []));
  if (error.code === 'commander.unknownCommand' && verbs.length > 0 && !groups[program.program.args[0] ?? '']) {
    return new UsageError(`The command is incomplete. Write one of: ${verbs.join(', ')}.`);
  }
  return new UsageError(`${sentence}\nFor the options of a command, add --help.`);
}

async function listConnections({ options, terminal }: Session): Promise<void> {
  const { connections, path, agentAccess, files } = await readSettings(options);
  for (const file of files) {
    for (const problem of file.problems ?? []) {
      terminal.warn(`${file.path}: ${connectionProblemSentence(problem)}`);
    }
  }
  const notesOf = (each: ConnectionConfiguration) =>
    [
      each.production && 'production',
      each.readOnly && 'read-only',
      !agentsMayUse(each, agentAccess) && 'not for agents',
      each.username && 'asks for the password that VS Code stores',
    ].filter(Boolean);
  const rows = connections.map(each => [
    [each.id],
    [each.name],
    [each.endpoints.join(',')],
    [notesOf(each).join(', ')],
  ]);
  const sentence = path ?? describeMissingSettings(options);
  const table = { head: [['ID'], ['Name'], ['Endpoints'], ['Notes']], rows };
  await terminal.print(
    textOfReport(
      {
        title: 'Settings of VS Code',
        facts: [],
        verdict: { level: 'information', sentence, detail: '' },
        sections: rows.length > 0 ? [{ title: 'Connections', table }] : [],
        actions: [],
      },
      terminal.text,
    ),
  );
}
