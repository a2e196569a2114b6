/**
 * The table that translates the commands and options of etcdctl and kubectl into ours. An option that has the same name
 * and meaning needs no entry. The sources are etcdctl/README.md of etcd 3.4 to 3.7, and `kubectl get --help` of 1.34.
 */
import { presentItems } from '#core/base/collections';
import { hasOption, refusal, type TypedCommand, type TypedOption, withOption, withoutOptions } from './typedCommand';

/** Returns the options that replace one. @throws UsageError. */
type OptionRule = (value: string, command: TypedCommand) => readonly TypedOption[];

/** The key is the option with its letter, if it has one, and with `=` if it takes a value: `-L, --label-columns=`. */
export type OptionRules = Readonly<Record<string, OptionRule>>;

export interface Spelling {
  /** Our command. By default, it has the same name. */
  readonly command?: string;
  readonly options?: OptionRules;
  /** Changes the operands, before the options are translated. @throws UsageError. */
  readonly adjust?: (typed: TypedCommand) => TypedCommand;
  /** Completes the sentence "etcdscope does not …". With a `command`, a hint offers that one instead. */
  readonly refused?: string;
}

const ignore: OptionRule = () => [];
const renameTo =
  (name: string): OptionRule =>
  () => [{ name }];
const refuse =
  (what: string): OptionRule =>
  () => {
    throw refusal(`etcdscope does not ${what}.`);
  };

/** etcdctl writes "no limit" and "the current revision" as 0. */
const unlessZero =
  (name: string): OptionRule =>
  value =>
    value === '0' ? [] : [{ name, value }];

const fromKey: OptionRule = () => [{ name: '--range-end', value: '\\x00' }];

/** Writes a key so that it cannot be taken for the name of Kubernetes objects, as `pods` or `cm web` would be. */
function asExactKey(key: string): string {
  const asByte = (character: string) => `\\x${character.charCodeAt(0).toString(16)}`;
  // `C:/` stays, because `refuseConvertedArguments` recognizes the paths of Git Bash by it.
  return /^[a-z]:\//i.test(key) ? key : key.replace(/^[a-z]/i, asByte).replaceAll(' ', asByte);
}

/** With `--prefix`, the operand is a key, unless a namespace shows that objects are meant. */
function withExactPrefix(typed: TypedCommand): TypedCommand {
  if (!hasOption(typed, '--prefix') || hasOption(typed, '--namespace', '--all-namespaces')) {
    return typed;
  }
  if (typed.operands.length > 1 || hasOption(typed, '--from-key')) {
    throw refusal('--prefix takes one key, and cannot be combined with a range.');
  }
  return { ...typed, operands: typed.operands.map(asExactKey) };
}

const translateKubectlOutput: OptionRule = value => {
  const [, format = '', template] = /^([^=]*)(?:=(.*))?$/s.exec(value) ?? [];
  if (/^(go-template|template|jsonpath-|custom-columns-|kyaml)/.test(format)) {
    throw refusal(`etcdscope does not print -o ${format}. It prints jsonpath, custom-columns, json and yaml.`);
  }
  const output = { name: '--output', value: format };
  return template === undefined ? [output] : [output, { name: '--template', value: template }];
};

const translateWriteOut = (formats: Readonly<Record<string, string>> = {}): OptionRule => {
  return (value, { name }) => {
    const format = Object.hasOwn(formats, value) ? formats[value] : undefined;
    if (!format && (value === 'protobuf' || value === 'fields')) {
      throw refusal(`etcdscope does not print the format ${value} for ${name}. It prints json.`);
    }
    return value === 'simple' ? [] : [{ name: '--write-out', value: format ?? value }];
  };
};

/** Returns the pipe that deletes what `get` selects. */
function deleteSelected(typed: TypedCommand, selection: TypedCommand): readonly TypedCommand[] {
  const ofChange = ['--yes', '--confirm', '--dry-run', '--prev-kv', '--output', '--write-out', '--range'];
  const ofSelection = ['--from-key', '--selector', '--namespace', '--all-namespaces', '--prefix', '--range'];
  const read = withOption({ ...withoutOptions(selection, ...ofChange), name: 'get' }, '-o', 'name');
  const deletion = { ...withoutOptions(typed, ...ofSelection, '--prev-kv'), name: 'delete', operands: [] };
  return [read, withOption(deletion, '--keys-from', '-')];
}

/** `del` takes its operand as etcdctl does, so that it never selects a key that etcdctl would not. */
function asDeletionOfEtcdctl(typed: TypedCommand): TypedCommand {
  if (hasOption(typed, '--namespace', '--all-namespaces', '--keys-from', '--selector')) {
    throw refusal('etcdscope does not select objects or lists with del, which takes only a key.', {
      ...typed,
      name: 'delete',
    });
  }
  const operands = typed.operands.map(asLiteralKey);
  const [key, rangeEnd, ...others] = operands;
  if (
    key === undefined ||
    others.length > 0 ||
    (rangeEnd !== undefined && hasOption(typed, '--prefix', '--from-key'))
  ) {
    throw refusal('Nothing was deleted: del takes one key, or one prefix with --prefix.');
  }
  if (rangeEnd !== undefined || hasOption(typed, '--from-key')) {
    const first = { ...typed, operands: [key] };
    const range = rangeEnd === undefined ? first : withOption(first, '--range-end', rangeEnd);
    // The pipe could not print the previous values.
    const pipe = hasOption(typed, '--prev-kv') ? [] : deleteSelected(typed, range);
    throw refusal('etcdscope does not delete a range of keys.', ...pipe);
  }
  return { ...typed, operands: [asExactKey(key)] };
}

function asWatchOfEtcdctl(typed: TypedCommand): TypedCommand {
  if (typed.hasRest) {
    throw refusal('etcdscope does not run a command for each event. A script can read the lines of watch -o jsonl.');
  }
  const { ETCDCTL_WATCH_KEY: key, ETCDCTL_WATCH_RANGE_END: rangeEnd } = process.env;
  if (typed.operands.length === 0 && key) {
    return { ...typed, operands: rangeEnd ? [key, rangeEnd] : [key] };
  }
  return withExactPrefix(typed);
}

function refuseLeaseDetaching(typed: TypedCommand): TypedCommand {
  if (hasOption(typed, '--ignore-value') && !hasOption(typed, '--lease', '--ttl', '--ignore-lease')) {
    const sentence = 'etcdscope does not remove the lease of a key unless you ask for that with --lease 0.';
    throw refusal(sentence, withOption(typed, '--lease', '0'));
  }
  return typed;
}

/**
 * Returns a key of etcdctl, in which a backslash is a character like any other, in our notation.
 * @throws UsageError if Node.js has replaced bytes that are not UTF-8, because that would be a different key.
 */
function asLiteralKey(key: string): string {
  if (key.includes('\uFFFD')) {
    throw refusal('etcdscope does not take bytes that are not UTF-8 here. With delete or access, write them as \\xff.');
  }
  return key.replaceAll('\\', '\\\\');
}

/** Takes `ROLE KEY [END]` as etcdctl does, so that a permission never covers more keys than it would there. */
function withRangeEnd(typed: TypedCommand): TypedCommand {
  const [role, key, rangeEnd, ...others] = typed.operands;
  const ends = presentItems([rangeEnd !== undefined, hasOption(typed, '--prefix'), hasOption(typed, '--from-key')]);
  if (role === undefined || key === undefined || others.length > 0 || ends.length > 1 || rangeEnd === '') {
    throw refusal('Nothing was changed: give a role and a key, and at most one of an end, --prefix and --from-key.');
  }
  const single = { ...typed, operands: [role, asLiteralKey(key)] };
  return rangeEnd === undefined ? single : withOption(single, '--range-end', asLiteralKey(rangeEnd));
}

function withPermission(typed: TypedCommand): TypedCommand {
  const operands = typed.operands.filter((_, at) => at !== 1);
  return withRangeEnd(withOption({ ...typed, operands }, '--permission', typed.operands[1] ?? ''));
}

function refusePasswordOperand(typed: TypedCommand): TypedCommand {
  const [name = '', password] = typed.operands[0]?.split(':') ?? [];
  if (password !== undefined) {
    const sentence = 'etcdscope does not take a password as an argument, because other users can see it.';
    throw refusal(sentence, { ...typed, operands: [name] });
  }
  return typed;
}

const ofMembers: Spelling = { command: 'members', options: { '--cluster': ignore } };
/** Prints as etcdctl does, unless its table is asked for, which is for people and not for scripts. */
function asViewOfMembers(view: string, viewOfCluster = view): Spelling {
  const adjust = (typed: TypedCommand) => {
    const formats = ['--write-out', '--output'];
    const format = typed.options.findLast(({ name }) => formats.includes(name))?.value ?? 'simple';
    if (format !== 'simple' && format !== 'json') {
      return typed;
    }
    const printed = withOption(
      withoutOptions(typed, ...formats),
      '--output',
      format === 'json' ? 'etcdctl-json' : 'etcdctl',
    );
    return withOption(printed, '--view', hasOption(typed, '--cluster') ? viewOfCluster : view);
  };
  return { ...ofMembers, adjust };
}

const ofAccess: Spelling = { command: 'access show', options: { '--detail': ignore } };

function asAccessOf(option: string): Spelling {
  const adjust = (typed: TypedCommand) => {
    const [name, ...others] = typed.operands;
    if (name === undefined || others.length > 0) {
      throw refusal(`${typed.name} takes one name.`);
    }
    return withOption({ ...typed, operands: [] }, option, name);
  };
  return { ...ofAccess, adjust };
}

const ofCompaction: Spelling = { command: 'compact', options: { '--physical': ignore } };
const ofHashes: Spelling = {
  ...ofMembers,
  command: 'health',
  refused: 'print hashes, but its health check compares them',
};
const interactive = { '--interactive': ignore };

/** These apply to every command, after its own rules. `hasOwn` tells whether the command has an option. */
export function commonOptions(hasOwn: (name: string) => boolean): OptionRules {
  const refuseSelector: OptionRule = (_, typed) => {
    const sentence = `etcdscope does not select by labels with ${typed.name}.`;
    throw typed.name === 'delete'
      ? refusal(sentence, ...deleteSelected(typed, typed))
      : refusal(sentence, { ...withoutOptions(typed, '--output', '--yes'), name: 'get' });
  };
  return {
    '--write-out=': translateWriteOut(),
    ...(!hasOwn('--hex') && { '--hex': refuse('support --hex with this command, but only with get') }),
    ...(hasOwn('--at') && { '--rev=': unlessZero('--at') }),
    ...(hasOwn('--namespace') && !hasOwn('--selector') && { '-l, --selector=': refuseSelector }),
  };
}

export const spellings: Readonly<Record<string, Spelling>> = {
  get: {
    adjust: withExactPrefix,
    options: {
      '--from-key': fromKey,
      '--limit=': unlessZero('--limit'),
      '--order=': value => [{ name: '--order', value: value.toUpperCase() }],
      '--write-out=': translateWriteOut({ json: 'etcdctl-json', fields: 'fields' }),
      '--output=': translateKubectlOutput,
      '--chunk-size=': ignore,
      '-f, --filename=': refuse('read the names of objects from a file with get'),
      '-k, --kustomize=': refuse('read kustomizations'),
      '-L, --label-columns=': refuse('support --label-columns. It supports --show-labels and -o custom-columns'),
      '--subresource=': refuse('read subresources. The status is a part of -o yaml'),
      '--raw=': refuse('support --raw, because it does not use the API server'),
      '--ignore-not-found': refuse(
        'support --ignore-not-found. It exits with 1 for a missing object, and 2 for errors',
      ),
      '--show-kind': refuse('support --show-kind'),
      '--watch-only': refuse('support --watch-only. The command watch prints only the changes'),
      '--output-watch-events': refuse('support --output-watch-events. The command watch prints the events'),
    },
  },
  put: { adjust: refuseLeaseDetaching },
  del: { command: 'delete', adjust: asDeletionOfEtcdctl, options: { '--from-key': ignore, '--range': ignore } },
  watch: {
    adjust: asWatchOfEtcdctl,
    options: {
      '--prefix': ignore,
      '--progress-notify': refuse('print the progress notifications of a watch. It says when the watch is interrupted'),
      // etcdctl begins at the revision, and `--since` begins after it.
      '--rev=': value => {
        if (!/^\d+$/.test(value)) {
          throw refusal('--rev requires a revision. For a time, use --since.');
        }
        return BigInt(value) === 0n ? [] : [{ name: '--since', value: String(BigInt(value) - 1n) }];
      },
      '--write-out=': translateWriteOut({ json: 'jsonl' }),
      '-i, --interactive': refuse('have the interactive mode of watch. Start one watch for each prefix'),
    },
  },
  'lease timetolive': { command: 'lease list', options: { '--keys': ignore } },
  'lease keep-alive': {
    command: 'lease renew',
    adjust: typed => (hasOption(typed, '--once') ? typed : withOption(typed, '--keep-alive')),
    options: { '--once': ignore },
  },
  'member list': asViewOfMembers('member-list'),
  'member add': {
    options: { '--learner': refuse('take --learner: it adds a learner by default, and then promotes it') },
  },
  'endpoint status': ofMembers,
  'endpoint health': asViewOfMembers('endpoint-health', 'cluster-health'),
  'endpoint hashkv': ofHashes,
  'endpoint hash': ofHashes,
  'alarm list': asViewOfMembers('alarm-list'),
  'alarm disarm': { command: 'disarm' },
  defrag: { command: 'defragment', options: { '--cluster': ignore } },
  compact: ofCompaction,
  compaction: ofCompaction,
  'snapshot restore': {
    command: 'snapshot restore-plan',
    refused: 'restore a data directory itself, but it prints the steps for your cluster',
    options: { '--data-dir=': ignore, '--skip-hash-check': ignore },
  },
  'auth status': ofAccess,
  'auth enable': { command: 'access enable' },
  'auth disable': { refused: 'disable authentication' },
  'user list': ofAccess,
  'user get': asAccessOf('--of-user'),
  'user add': {
    command: 'access add-user',
    adjust: refusePasswordOperand,
    options: {
      ...interactive,
      '--no-password': renameTo('--certificate-only'),
      '--new-user-password=': refuse('take a password as an argument, because other users can see it'),
    },
  },
  'user delete': { command: 'access delete-user' },
  'user passwd': { command: 'access password', options: interactive },
  'user grant-role': { command: 'access grant-role' },
  'user revoke-role': { command: 'access revoke-role' },
  'role list': ofAccess,
  'role get': asAccessOf('--of-role'),
  'role add': { refused: 'add a role without permissions. The command role grant-permission adds the role' },
  'role delete': { command: 'access delete-role' },
  'role grant-permission': { command: 'access grant', adjust: withPermission, options: { '--from-key': fromKey } },
  'role revoke-permission': { command: 'access revoke', adjust: withRangeEnd, options: { '--from-key': fromKey } },
  txn: {
    refused:
      'run transactions with txn. put and delete take --if-revision, put also --if-absent, and a change of several keys --atomic',
  },
  cp: { command: 'copy' },
  mv: { command: 'move' },
  rename: { command: 'move', refused: 'have rename' },
  undo: { refused: 'have undo. The command revert takes back the writes of some revisions' },
  lock: { refused: 'take locks with lock. The command locks lists who holds them' },
  elect: { refused: 'take part in elections with elect. The command locks lists their leaders' },
  'make-mirror': { refused: 'mirror a cluster with make-mirror. The command copy --from copies keys once' },
  check: { refused: 'run the benchmarks of check. The command health checks a cluster without loading it' },
  downgrade: { refused: 'downgrade a cluster' },
  // The commands of etcdctl 2.
  set: { command: 'put', refused: 'have set, which belongs to etcd 2' },
  ls: { command: 'list', refused: 'have ls, which belongs to etcd 2' },
  rm: { command: 'del', refused: 'have rm, which belongs to etcd 2' },
  'cluster-health': { command: 'members', refused: 'have cluster-health, which belongs to etcd 2' },
  backup: { refused: 'have backup, which belongs to etcd 2. The command snapshot save makes a backup' },
  // The other commands of kubectl.
  describe: { command: 'why', refused: 'have describe. The command why explains the state of an object' },
  apply: {
    options: {
      '-f, --filename=': refuse('apply manifests. put --file writes one object, and apply FILE a saved plan'),
    },
  },
  patch: { command: 'edit', refused: 'have patch. The command edit changes fields in an editor' },
  'api-resources': { refused: 'have api-resources. The command list /registry/ shows the types that are stored' },
};

/** What a user of etcdctl or kubectl must know about a command. The help prints it. */
export const differences: Readonly<Record<string, readonly string[]>> = {
  get: [
    'For one key, get prints only the value, and exits with 1 if the key does not exist, also with -w json.',
    'Kubernetes objects are decoded. For the stored bytes, use --print-value-only or -o raw.',
    'A word such as pods is a type of objects if the cluster has it. With --prefix, it is always a key.',
    'A backslash in a key begins a byte, as in \\x00. Write a backslash itself as \\\\.',
    '--sort-by sorts the whole range before --limit applies. etcd does that only if --order is given too.',
    'There is no default namespace. Without -n, get reads all namespaces.',
    '--count-only counts the whole range, so it refuses --limit and --sort-by. --chunk-size does not change the output.',
    'One object is printed as YAML. For its row of the table, add -o wide.',
    '-o name prints keys, and the objects are as stored, without the defaults of the API server.',
  ],
  put: [
    'put keeps the lease of the key, while etcdctl removes it. To remove the lease, add --lease 0.',
    'If the key already has the value, nothing is written.',
    'A value in a different format than the current or neighboring ones is refused. To write it as it is, add --exact.',
    'A Kubernetes object is given as YAML or JSON, and is checked and encoded.',
  ],
  delete: [
    'del takes a key exactly as etcdctl does. delete also takes objects, such as cm/web -n shop.',
    'Neither deletes a range. To do that, pipe get -o name into delete --keys-from -.',
  ],
  watch: [
    'watch always takes a prefix, so watch foo also shows foo1.',
    'It prints one line for each write, with what has changed. -w json prints one JSON object for each write, with our own fields.',
  ],
  'other commands': [
    'Every write requires confirmation: an answer in a terminal, or --yes.',
    'endpoint status prints the report of members, and so does -w table. Both cover all members, and so does defrag.',
    'The commands of user, role and auth run those of access. A permission for a role that does not exist adds the role.',
    'put, del, lease, user and role print sentences and tables, instead of OK, a count or a list. Use the exit code, or -o json.',
    'A lease ID that does not exist in hexadecimal is tried in decimal. Revoking a lease that has ended is no error.',
    'get, member list, endpoint and alarm list print the JSON of etcdctl, with a shorter header. The others have their own fields.',
  ],
};
