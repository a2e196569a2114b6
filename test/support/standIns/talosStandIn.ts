/**
 * Answers as talosctl does. Source: siderolabs/talos v1.14.9 and v1.15.0, cmd/talosctl, and in internal/app/machined the
 * etcd service, the etcd controllers and the calls Reset and Bootstrap.
 */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { addressOf } from './printedPlans';
import { type Answer, type Call, StandInShell } from './standInShell';

export interface TalosNode {
  readonly address: string;
  /** The minor release. */
  release: number;
  type: string;
  /** Which cluster its data belongs to. `broken` is data with which etcd does not start. */
  data: 'old' | 'restored' | 'broken' | undefined;
  hasPartition: boolean;
  isReachable: boolean;
  isTimeSynced: boolean;
  hasInitialCluster: boolean;
  etcdVersion: string;
}

export class TalosCluster {
  readonly shell: StandInShell;
  readonly nodes: readonly TalosNode[];
  /** What was wiped, removed or bootstrapped. */
  readonly changes: string[] = [];
  /** The IDs of the members of the old cluster, by their addresses. */
  readonly members = new Map<string, number>();
  role: 'admin' | 'operator' = 'admin';

  constructor(shell: string, count: number, common: Partial<TalosNode>) {
    this.nodes = Array.from({ length: count }, (_, index) => ({
      address: addressOf(index + 1),
      release: 15,
      type: 'controlplane',
      data: 'old',
      hasPartition: false,
      isReachable: true,
      isTimeSynced: true,
      hasInitialCluster: false,
      etcdVersion: 'v3.6.5',
      ...common,
    }));
    for (const [index, { address }] of this.nodes.entries()) {
      this.members.set(address, index + 1);
    }
    this.shell = new StandInShell(shell, call => this.answer(call));
    this.shell.addMachine('local', ['talosctl']);
  }

  node(number: number): TalosNode {
    return this.nodes[number - 1] as TalosNode;
  }

  serves({ address, data }: TalosNode): boolean {
    const running = this.nodes.filter(node => node.data === 'old' && this.members.has(node.address));
    return (
      data === 'restored' || (data === 'old' && this.members.has(address) && running.length * 2 > this.members.size)
    );
  }

  answer({ args: [option = '', ...args] }: Call): Answer {
    const node = this.nodes.find(({ address }) => option === `--nodes=${address}`);
    if (!node?.isReachable) {
      return { error: 'rpc error: code = Unavailable desc = connection error' };
    }
    const [command = '', first = '', second = ''] = args;
    if (this.role !== 'admin' && (/^(copy|reset|bootstrap)$/.test(command) || first === 'remove-member')) {
      return { error: 'rpc error: code = PermissionDenied desc = not authorized' };
    }
    switch (command) {
      case 'get':
        return this.get(node, first, second);
      case 'service':
        return this.service(node);
      case 'logs':
        return node.data ? 'a log\n' : { error: 'log "etcd" was not registered' };
      case 'copy':
        return this.copy(node, resolve(this.shell.path('local'), second));
      case 'reset':
        return this.reset(node, args.at(-1)?.split('=')[1]);
      case 'bootstrap':
        return this.bootstrap(node, first.replace('--recover-from=', ''));
      default:
        return first === 'members' ? this.listMembers(node) : this.removeMember(node, second);
    }
  }

  private get(node: TalosNode, type: string, id: string): Answer {
    const table = (columns: string, ...rows: readonly string[]) =>
      [`NODE   NAMESPACE   TYPE   ID   VERSION   ${columns}`, ...rows.map(row => `${node.address}   ${row}`), ''].join(
        '\n',
      );
    if (type === 'machinetype') {
      return table('TYPE', `config   MachineType   machine-type   1   ${node.type}`);
    }
    if (type === 'timestatus') {
      return table('SYNCED', `runtime   TimeStatus   node   2   ${node.isTimeSynced}`);
    }
    if (type === 'etcdspec') {
      const extra = node.hasInitialCluster
        ? '\n        initial-cluster:\n            values:\n                - a=b'
        : ' {}';
      return `node: ${node.address}\nspec:\n    name: cp\n    image: registry.k8s.io/etcd:${node.etcdVersion}\n    extraArgs:${extra}\n`;
    }
    if (type === 'volumestatus' && node.release >= 8) {
      const rows = [
        'EPHEMERAL   4   partition   ready   /dev/sda6   50 GB',
        node.hasPartition ? 'ETCD   4   partition   ready   /dev/sda5   8 GB' : 'ETCD   2   directory   ready',
      ].filter(row => row.startsWith(id));
      return table('TYPE   PHASE   LOCATION   SIZE', ...rows.map(row => `runtime   VolumeStatus   ${row}`));
    }
    if (type === 'etcdmembershipstatus' && node.release >= 15) {
      const phase = node.data ? 'member   0000000000000001' : 'joining      error getting etcd member list';
      return table('PHASE   MEMBER ID   ERROR', `etcd   EtcdMembershipStatus   etcd   3   ${phase}`);
    }
    return { error: `rpc error: code = NotFound desc = resource "${type}" is not registered` };
  }

  private service(node: TalosNode): Answer {
    if (!node.data && node.release >= 15) {
      return { error: 'service "etcd" is not registered on any nodes' };
    }
    const state = node.data ? 'Running' : 'Preparing';
    const result = this.serves(node) ? 'OK' : 'Fail';
    const health = node.data ? result : '?';
    return `NODE     ${node.address}\nID       etcd\nSTATE    ${state}\nHEALTH   ${health}\nEVENTS   [Preparing]: Running pre state (1m ago)\n`;
  }

  private copy({ data }: TalosNode, folder: string): Answer {
    if (existsSync(`${folder}/member`)) {
      return { error: 'error creating directory "member": file exists' };
    }
    mkdirSync(folder, { recursive: true });
    if (data) {
      writeFileSync(`${folder}/member`, data);
    }
    return '';
  }

  private reset(node: TalosNode, label: string | undefined): Answer {
    if (label === 'ETCD' && !node.hasPartition) {
      return { error: 'failed to reset: volume "ETCD" resides on volume "EPHEMERAL"' };
    }
    this.changes.push(`wipe ${label} of ${node.address}`);
    if (label === 'ETCD' || !node.hasPartition) {
      node.data = undefined;
    }
    this.join();
    return '';
  }

  /** A node without data replaces the member with its name, in any cluster that has a quorum. */
  private join(): void {
    const data = this.nodes.find(node => this.serves(node))?.data;
    for (const node of this.nodes.filter(each => data && !each.data && !each.hasInitialCluster)) {
      node.data = data;
      this.members.set(node.address, 100 + this.changes.length);
    }
  }

  private bootstrap(node: TalosNode, file: string): Answer {
    if (!existsSync(file) || !readFileSync(file, 'latin1').startsWith('snapshot')) {
      return { error: 'invalid database' };
    }
    if (!node.isTimeSynced || node.data) {
      return { error: node.data ? 'etcd data directory is not empty' : 'time is not in sync yet' };
    }
    this.changes.push(`bootstrap ${node.address}`);
    node.data = node.etcdVersion.startsWith('v3.5') ? 'broken' : 'restored';
    this.join();
    return '';
  }

  private listMembers({ address, data }: TalosNode): Answer {
    const rows = [...this.members].map(
      ([host, id]) =>
        `${address}   ${id.toString(16).padStart(16, '0')}   cp   https://${host}:2380   https://${host}:2379   false\n`,
    );
    return data === 'old' || data === 'restored'
      ? `NODE   ID   HOSTNAME   PEER URLS   CLIENT URLS   LEARNER\n${rows.join('')}`
      : { error: 'connection refused' };
  }

  private removeMember(node: TalosNode, id: string): Answer {
    const [address] = [...this.members].find(([, each]) => each === Number.parseInt(id, 16)) ?? [];
    if (!address || !this.serves(node)) {
      return { error: address ? 'etcdserver: no leader' : 'etcdserver: member not found' };
    }
    this.changes.push(`remove ${address}`);
    this.members.delete(address);
    return '';
  }
}
