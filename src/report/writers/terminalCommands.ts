/** Reports name the commands of VS Code. A terminal, whose texts are always English, shows its own instead. */
const commandsByTitle: ReadonlyMap<string, string> = new Map(
  Object.entries({
    'Add Member': 'member add',
    'Audit Encryption at Rest': 'audit',
    Defragment: 'defragment',
    'Delete Key': 'delete KEY',
    'Delete Prefix': 'delete PREFIX --prefix',
    Diagnose: 'diagnose',
    'Edit Peer URLs': 'member update',
    'Export as YAML for kubectl apply': 'manifests',
    'Find Leftovers': 'leftovers',
    'Free Space': 'free-space',
    'Move Leader': 'move-leader',
    'Promote Member': 'member promote',
    'Remove Member': 'member remove',
    Restore: 'restore KEY --revision N',
    'Restore Plan': 'snapshot restore-plan',
    'Run Health Check': 'health',
    'Save Snapshot': 'snapshot save FILE',
    'Schedule Backups': 'snapshot schedule',
  }),
);

/** Returns the command line for the title of a command of VS Code, if there is one. */
export function terminalCommand(title: string): string | undefined {
  const command = commandsByTitle.get(title.replace(/^etcd: /, '').replace(/…$/, ''));
  return command && `etcdscope ${command}`;
}

/** Returns the emphasized words of a sentence as a terminal shows them. */
export function terminalName(words: string): string {
  return terminalCommand(words) ?? (words.startsWith('etcd: ') ? `"${words}" in VS Code` : words);
}
