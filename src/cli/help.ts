/** The help of the program. A test runs all examples, in this order. */
import type { Command, Help } from 'commander';
import { type Guide, guideUrl } from '#report/guides';

/** kubectl runs the file `kubectl-etcdscope` for `kubectl etcdscope`. */
export const isKubectlPlugin = /(^|[\\/])kubectl-etcdscope(\.exe)?$/.test(process.argv0);
export const programName = isKubectlPlugin ? 'kubectl etcdscope' : 'etcdscope';

/** The groups of the commands, with the arguments of at least two examples for each. */
const groups: Readonly<Record<string, Readonly<Record<string, readonly string[]>>>> = {
  Troubleshoot: {
    diagnose: ['etcd-logs.tar.gz', 'etcd-logs.tar.gz -o json'],
    repair: ['--ssh cp1 --ssh cp2 --ssh cp3', '--ssh cp1 --gone cp2,cp3 --yes --confirm cp1'],
    health: ['', '--only security --all'],
    members: ['', '-o json'],
    load: ['', '--seconds 1'],
    why: ['deploy/web -n shop', 'svc/web -n shop --snapshot backup.db'],
  },
  Read: {
    get: [
      'deploy/web -n shop',
      '/app/ --prefix',
      'all -A -l app=web -o wide',
      'pods -n shop -o custom-columns=NAME:.metadata.name,NODE:.spec.nodeName',
    ],
    decode: ['value.bin', 'value.bin -o json'],
    list: ['/registry/', 'pods -n shop'],
    search: ['web -n shop', "'spec.replicas > 1' --in fields"],
    watch: ['deploy/web -n shop', '/app/ -o jsonl'],
    locks: ['', '/app/'],
  },
  'See the past': {
    history: ['deploy/web -n shop', '/app/config --from backup.db'],
    blame: ['deploy/web -n shop', 'deploy/web -n shop --field spec.replicas'],
    changes: ['--since 30m', 'backup.db -n shop'],
    diff: ['backup.db', '--since 500 -n shop', '/app/ /app2/ --ignore-field update_time'],
    deleted: ['', 'cm -n shop --all'],
    wal: ['member.tgz', 'member.tgz -o json'],
  },
  'Change keys': {
    put: ['/app/config on --yes', 'deploy/web -n shop --file web.yaml --yes'],
    edit: ['/app/config', 'deploy/web -n shop'],
    copy: ['/app/ /app2/ --prefix --dry-run', '/app/ /app3/ --prefix --from backup.db --save-plan plan.jsonl'],
    move: ['/app/ /app2/ --prefix --dry-run', '/app/config /app/settings --dry-run'],
    replace: ['db.old db.new --prefix /app/ --dry-run', 'db.old db.new --prefix /app/ --atomic --yes'],
    delete: ['cm/app-config -n shop --yes', '/app/ --prefix --dry-run'],
    apply: ['plan.jsonl --dry-run', 'plan.jsonl --yes', 'config --prune --dry-run'],
    revert: ['500-510,520 --prefix /app/ --dry-run', '500-510 --prefix /app/ --from backup.db --dry-run'],
  },
  'Back up': {
    'snapshot save': ['today.db', 'today.db --member member1 --overwrite'],
    'snapshot status': ['backup.db', 'backup.db -o junit'],
    'snapshot check': ['backup.db --drill', 'cp1:/var/backups/etcd --ssh cp1 --max-age 2h'],
    'snapshot rebuild': ['new.db --from member.tgz', 'earlier.db --from member.tgz --at 500'],
    'snapshot restore-plan': ['backup.db --system kubeadm', 'backup.db --system k3s -o markdown'],
    'snapshot schedule': ['systemd', 'kubernetes --schedule every-6-hours'],
    export: ['/app/ --out keys.jsonl', 'cm -n shop -o yaml', '/app/ --to-folder app'],
    manifests: ['-n shop --out shop.yaml', 'deploy/web -n shop --snapshot backup.db'],
    restore: ['cm/app-config -n shop --yes', 'ns/shop --from backup.db --dry-run'],
    import: ['keys.jsonl --dry-run', 'keys.jsonl --yes'],
  },
  Check: {
    audit: ['', '--snapshot backup.db -o junit'],
    space: ['', '--snapshot backup.db'],
    leftovers: ['', '--fail-on warning'],
    'upgrade-check kubernetes': ['1.38', '1.38 --snapshot backup.db'],
    'upgrade-check etcd': ['3.6', '3.6 -o markdown'],
  },
  Maintain: {
    'free-space': ['--dry-run', '--revision 600 --yes'],
    compact: ['700 --dry-run', '700 --yes'],
    defragment: ['--dry-run', 'member2 --yes'],
    disarm: ['--dry-run', '--yes'],
    'move-leader': ['--dry-run', '--yes'],
    'member add': [
      'member4 --peer-urls http://10.0.0.4:2380 --dry-run',
      'member4 --peer-urls http://10.0.0.4:2380 --yes',
    ],
    'member update': [
      'member3 --peer-urls http://10.0.0.3:2380 --dry-run',
      'member3 --peer-urls http://10.0.0.3:2380 --yes',
    ],
    'member remove': ['member3 --dry-run', 'member3 --yes'],
    'member promote': ['member4 --dry-run', 'member4 --yes'],
  },
  Manage: {
    'access show': ['', '/app/config'],
    'access add-user': ['alice --yes', 'root --certificate-only --yes'],
    'access password': ['alice --dry-run', 'alice --yes'],
    'access grant': [
      'reader /app/ --prefix --permission read --yes',
      'writer /app/config --permission readwrite --yes',
    ],
    'access grant-role': ['alice reader --yes', 'alice root --yes'],
    'access revoke-role': ['alice reader --dry-run', 'alice reader --yes'],
    'access revoke': ['reader /app/ --prefix --yes', 'writer /app/config --dry-run'],
    'access enable': ['--dry-run', '--dry-run -o json'],
    'access delete-user': ['alice --dry-run', 'alice --yes'],
    'access delete-role': ['reader --dry-run', 'reader --yes'],
    'lease list': ['', '694d77aa9e38260f'],
    'lease grant': ['60 --yes', '10m --dry-run'],
    'lease renew': ['694d77aa9e38260f --dry-run', '7587852521871779343 --yes'],
    'lease revoke': ['694d77aa9e38260f --dry-run', '694d77aa9e38260f --yes'],
    connections: ['', '--settings settings.json'],
    mcp: ['--connection lab', '--snapshot backup.db'],
    completion: ['bash', 'zsh'],
    sample: ['', 'second-sample'],
  },
};

/** Whole command lines, by the name of their command. */
export const examples: ReadonlyMap<string, readonly string[]> = new Map(
  Object.values(groups)
    .flatMap(group => Object.entries(group))
    .map(([name, list]) => [name, list.map(words => `${programName} ${name} ${words}`.trim())]),
);

/** The names of the commands, by the title of their group. */
export const commandGroups: ReadonlyMap<string, readonly string[]> = new Map(
  Object.entries(groups).map(([title, group]) => [title, Object.keys(group)]),
);

/** The commands of each guide. The first word of a command stands for all commands that begin with it. */
const commandsByGuide: { readonly [Name in Guide]?: readonly string[] } = {
  agents: ['mcp'],
  backUp: ['snapshot'],
  changeKeys: ['put', 'delete', 'edit', 'copy', 'move'],
  checkHealth: ['health', 'members', 'load'],
  connect: ['connections'],
  emergency: ['diagnose'],
  encryptSecrets: ['audit'],
  exportAndImport: ['export', 'import', 'manifests'],
  findWhatChanged: ['why', 'history', 'blame', 'changes', 'diff'],
  freeSpace: ['space', 'free-space', 'compact', 'defragment', 'disarm'],
  keepInGit: ['apply'],
  leases: ['lease', 'locks'],
  manageUsers: ['access'],
  prepareUpgrade: ['upgrade-check'],
  plans: ['replace', 'revert'],
  rebuild: ['snapshot rebuild'],
  replaceMember: ['member', 'move-leader'],
  restoreBackup: ['repair', 'snapshot restore-plan'],
  restoreDeleted: ['deleted', 'wal', 'restore'],
  search: ['search'],
  stuckNamespace: ['leftovers'],
  tutorial: ['sample'],
  withoutKubernetes: ['list', 'watch'],
};

export function guideOfCommand(name: string): Guide {
  const guides = Object.keys(commandsByGuide) as Guide[];
  const find = (words: string | undefined) => guides.find(guide => commandsByGuide[guide]?.includes(words ?? ''));
  return find(name) ?? find(name.split(' ')[0]) ?? 'commandLine';
}

const sources = `Sources: --endpoints URLS (with --cacert, --cert, --key), --ssh HOST,
  --kube-context NAME, --connection NAME, --snapshot FILE or --wal FOLDER.
For these and the other options of all commands, run: ${programName} options`;

const withoutSource = ['decode', 'sample', 'completion', 'connections', 'options', 'differences', 'version'];

/** Returns what follows the options in the help of a command. */
export function examplesHelp(command: Command): string {
  const { parent } = command;
  const name = parent?.parent ? `${parent.name()} ${command.name()}` : command.name();
  const ofGroup = [...examples].flatMap(([each, [first = '']]) => (each.startsWith(`${name} `) ? [first] : []));
  const lines = examples.get(name) ?? (ofGroup.length > 0 ? ofGroup : [`${programName} ${name}`]);
  const sourcesText = withoutSource.includes(name) ? '' : `\n${sources}\n`;
  return `\nExamples:\n  ${lines.join('\n  ')}\n${sourcesText}\nGuide: ${guideUrl(guideOfCommand(name))}\n`;
}

/** Returns the help of the program, which fits 24 lines of 80 columns. */
export function programHelp(): string {
  const rows = [...commandGroups].map(([title, commands]) => {
    const names = new Set(commands.map(name => name.split(' ')[0]));
    return `  ${title.padEnd(15)}${[...names].join(', ')}`;
  });
  return `Reads, checks and repairs etcd, also from a snapshot or a write-ahead log.

Usage: ${programName} COMMAND [options]. For a command's options, add --help.

${rows.join('\n')}

Examples:
  ${programName} sample                  # files to try it without a cluster
${[examples.get('get')?.[1], examples.get('get')?.[0], examples.get('diagnose')?.[0]].map(line => `  ${line}`).join('\n')}

${sources}
etcdctl's commands work too. For what differs, run: ${programName} differences
Guides: ${guideUrl('index')}
`;
}

/** Returns the options that all commands take, and the exit codes. */
export function optionsHelp(program: Command, columns: number): string {
  const help: Help = Object.assign(program.createHelp(), { helpWidth: columns });
  const width = help.longestOptionTermLength(program, help);
  return `Options of all commands:
${program.options
  .filter(({ hidden }) => !hidden)
  .map(({ flags, description }) => help.formatItem(flags, width, description, help))
  .join('\n')}

The options of etcdctl can also be variables, such as ETCDCTL_ENDPOINTS.
Its other global options work too, or a message says why not.

Exit codes:
  0  good
  1  a check failed, a key does not exist, nothing was found, diff differs, or the answer is incomplete
  2  an error, also if the cluster cannot be reached or a change is not confirmed
  130  interrupted
`;
}
