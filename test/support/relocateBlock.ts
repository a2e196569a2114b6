/**
 * Returns a printed block whose folders of the system are below a folder of the test, and which ends no process of this
 * machine.
 */
export function relocateBlock(block: string, root: string): string {
  return block
    .replaceAll(/\/var\/lib\/etcdscope|\/etc\/(?:systemd|kubernetes)/g, `${root}$&`)
    .replaceAll(/ssh \S+ "sudo (.*)"/g, '$1')
    .replaceAll(/pkill -(?!-help)/g, 'false -')
    .replaceAll(/\b(?:journalctl|sync) /g, 'true ');
}
