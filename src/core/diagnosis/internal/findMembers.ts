/** Finds out whose each file is, and who the members are of which only others speak. */

import { isLoopback } from '../../base/localAddresses';
import { addressOf, hostOfUrl } from '../../nodes/urlParts';
import { withoutUrlCredentials } from '../../secrets/secretText';
import type { SnapshotMember } from '../../snapshot/snapshotDescription';
import type { Evidence } from '../evidence';
import { initialClusterOf, type KnownMember, maxMembers, memberFlag, ownPeerUrl, peerUrlOf } from '../knownMember';
import type { LiveAnswer } from '../liveAnswer';
import { findExitLine, joinedRuns, type MemberRun, signalsOf } from '../memberRun';
import { findNodeFolder, folderOf } from './bundleLayouts';
import { type ListedMember, membersInError } from './files/pastedOutput';
import type { ReadFile } from './readDiagnostics';

/** @param main The answer whose member list counts. */
export function findMembers(files: readonly ReadFile[], main: LiveAnswer | undefined): readonly KnownMember[] {
  const roll = new Roll();
  roll.addProbed(files, main);
  const runs = files.flatMap(file => file.runs.map(run => ({ run, name: nameInFile(run, file.runs) })));
  for (const { run, name } of runs.filter(each => each.name !== undefined)) {
    roll.addRun(roll.onNode(run.file) ?? roll.named(name ?? ''), run);
  }
  const isAboutMachine = (file: ReadFile) => file.inquiry ?? file.position ?? file.silence ?? file.emptyNode;
  const rest = files.filter(file => !isAboutMachine(file) && !roll.addNamedFile(file));
  for (const row of files.flatMap(({ output }) => output?.members ?? [])) {
    roll.addRow(row);
  }
  for (const { run, name } of runs) {
    for (const { last } of signalsOf(run, 'fault')) {
      // If the lists are equally long, the member that has never started is the one that tries to join.
      const joiner = name === undefined || last.text.includes('count is unequal') ? undefined : roll.named(name);
      const rows = membersInError(last);
      const isMisadded =
        joiner &&
        !rows.some(({ peerUrl }) => peerUrl === ownPeerUrl(joiner)) &&
        rows.filter(row => row.name === '').length === 1;
      for (const row of rows) {
        roll.addRow(row, isMisadded && row.name === '' ? joiner : undefined);
      }
    }
  }
  const isOnlyLog = files.filter(file => file.runs.length > 0).length === 1;
  for (const { run } of runs.filter(each => each.name === undefined)) {
    roll.addRun(roll.onNode(run.file) ?? roll.ownerOfRun(run, isOnlyLog), run);
  }
  for (const member of roll.members) {
    member.runs = inOrder(member.runs);
    const last = member.runs.at(-1);
    // A quiet log says as much as a busy one: its last errors are that old.
    if (member.node?.isRunning && last && last.to > 0 && !findExitLine(last)) {
      last.to = Math.max(last.to, member.node.probedAt);
    }
  }
  for (const file of rest) {
    roll.ownerOfFile(file)?.files.push(file);
  }
  roll.addPeers();
  roll.joinNamesWithLogs();
  // The current list replaces what logs and pastes say.
  roll.addCurrentList(main);
  roll.addUnanswered(files);
  roll.addEmptyNodes(files);
  return roll.members;
}

/** A start that fails early does not name its member, but the others in its file do. */
function nameInFile(run: MemberRun, all: readonly MemberRun[]): string | undefined {
  const same = all.filter(({ origin, flags }) => origin === run.origin && flags.has('name'));
  const before = same.findLast(each => all.indexOf(each) <= all.indexOf(run));
  return (before ?? same[0])?.flags.get('name');
}

function inOrder(runs: readonly MemberRun[]): MemberRun[] {
  const ordered: MemberRun[] = [];
  // A run without times has ended before it could log any, so it is probably the last.
  const byTime = (a: MemberRun, b: MemberRun) => (a.from || Number.MAX_VALUE) - (b.from || Number.MAX_VALUE);
  const byClock = (a: MemberRun, b: MemberRun) =>
    a.file !== b.file && a.firstClock && b.firstClock ? a.firstClock.localeCompare(b.firstClock) : 0;
  for (const run of runs.toSorted((a, b) => byTime(a, b) || byClock(a, b))) {
    const before = ordered.at(-1);
    const continues = before && !run.hasStart && (!findExitLine(before) || run.lines < 3);
    ordered.splice(ordered.length - Number(continues === true), 1, continues ? joinedRuns(before, run) : run);
  }
  return ordered;
}

/** The name of a node usually has a number. */
function mayNameNode(name: string): boolean {
  return /^[a-z].*\d/i.test(name);
}

/** Returns true if a name is in a path, and not as a part of a longer word or number. */
function mentions(path: string, name: string): boolean {
  const at = name.length < 2 || name === 'etcd' ? -1 : path.indexOf(name);
  return at >= 0 && !/[a-z\d]/i.test((path[at - 1] ?? '') + (path[at + name.length] ?? ''));
}

class Roll {
  readonly members: KnownMember[] = [];
  /** The members that have answered, by the names of their inquiries. */
  private readonly asked = new Map<string, KnownMember>();

  named(name: string, isNamed = true): KnownMember {
    const known = this.members.find(each => each.name === name);
    const member = known ?? { name, isNamed, ids: new Set(), runs: [], files: [] };
    if (!known && this.members.length < maxMembers) {
      this.members.push(member);
    }
    return member;
  }

  /** Returns the member of the node from which a file was fetched. A container of Docker can be a different one. */
  onNode(file: string): KnownMember | undefined {
    const member = this.members.find(({ node }) => node && file.startsWith(node.folder));
    return member?.node?.launcher &&
      file.startsWith(`${member.node.folder}docker/`) &&
      member.node.launcher.kind !== 'unit'
      ? undefined
      : member;
  }

  /** Adds the members whose nodes were probed, and those that have answered. */
  addProbed(files: readonly ReadFile[], main: LiveAnswer | undefined): void {
    const ownName = (answer: LiveAnswer | undefined) =>
      [answer, main].flatMap(each => each?.members ?? []).find(({ id }) => id === answer?.id)?.name || undefined;
    for (const { name: folder, node } of files) {
      if (node) {
        const own = files.filter(({ name }) => name.startsWith(folder));
        const logged = own.flatMap(({ runs }) => runs).find(({ flags }) => flags.has('name'));
        const name =
          node.flags.get('name') ??
          ownName(own.find(({ inquiry }) => inquiry)?.inquiry?.answer) ??
          logged?.flags.get('name') ??
          node.hostname;
        const isTaken = this.members.some(member => member.name === name);
        this.named(isTaken ? folder.slice(0, -1) : name, !isTaken).node = { ...node, folder };
      }
    }
    for (const { name, inquiry: { answer } = {} } of files) {
      if (answer) {
        const isTaken = this.members.some(
          each => each.name === ownName(answer) && each.answer && each.answer.id !== answer.id,
        );
        const member = this.onNode(name) ?? this.named((!isTaken && ownName(answer)) || name, !isTaken);
        member.answer ??= answer;
        member.ids.add(answer.id);
        this.asked.set(name, member);
      }
    }
    for (const { name, position } of files) {
      const member = position && this.onNode(name);
      if (member) {
        member.position = position;
        if (position.memberId) {
          member.ids.add(position.memberId);
        }
      }
    }
    this.addCurrentList(main);
  }

  addCurrentList(main: LiveAnswer | undefined): void {
    const rows = main?.members ?? [];
    const findOwnRow = (member: KnownMember) => member.node && rows.find(row => row.peerUrl === ownPeerUrl(member));
    // A node with a copy of a different data directory has the ID of that member, and its own row.
    for (const member of this.members.filter(findOwnRow)) {
      for (const { id } of rows.filter(row => row.peerUrl !== ownPeerUrl(member))) {
        member.ids.delete(id);
      }
    }
    for (const row of rows) {
      this.addRow(row, this.withId(row.id) ?? this.members.find(member => findOwnRow(member) === row));
    }
  }

  /** Adds the endpoints and the machines that did not answer. */
  addUnanswered(files: readonly ReadFile[]): void {
    const atHost = (host: string) => this.members.filter(member => hostOfUrl(peerUrlOf(member)) === host);
    for (const { name, inquiry } of files) {
      const { endpoint } = inquiry ?? {};
      const member =
        inquiry?.error &&
        (this.onNode(name) ??
          onlyOne(this.members.filter(each => each.listed?.clientUrl === endpoint)) ??
          this.members.find(each => each.files.some(file => file.name === name)));
      if (member) {
        member.refusal = inquiry;
      }
    }
    const unplaced: Evidence[] = [];
    for (const silence of files.flatMap(file => file.silence ?? [])) {
      const hosts = [hostOfUrl(silence.file), / to host (\S+)/.exec(silence.text)?.[1] ?? ''].filter(Boolean);
      const [member] = hosts.flatMap(host => [
        ...atHost(host),
        ...this.members.filter(({ name }) => name === host || name === host.split('.')[0]),
      ]);
      if (member) {
        member.silence = silence;
      } else {
        unplaced.push(silence);
      }
    }
    // The names for ssh can be aliases.
    const missing = this.members.filter(({ refusal, node, silence }) => refusal && !node && !silence);
    for (const silence of unplaced) {
      const member = missing.length === unplaced.length ? missing[unplaced.indexOf(silence)] : undefined;
      (member ?? this.named(silence.file, false)).silence = silence;
    }
  }

  addEmptyNodes(files: readonly ReadFile[]): void {
    for (const { name: folder, emptyNode } of files) {
      const isOwner = (member: KnownMember) => {
        const host = hostOfUrl(peerUrlOf(member));
        return member.name === emptyNode?.hostname || (!isLoopback(host) && emptyNode?.addresses.includes(host));
      };
      const member = onlyOne(this.members.filter(each => !each.node && isOwner(each)));
      if (member && emptyNode) {
        member.emptyNode = { ...emptyNode, folder };
      }
    }
  }

  withId(id: string | undefined): KnownMember | undefined {
    return id === undefined ? undefined : this.members.find(({ ids }) => ids.has(id));
  }

  /** Returns the member with a peer URL, or adds one. */
  at(url: string): KnownMember {
    const isSame = (other: string | undefined) => addressOf(other) === addressOf(url);
    const name = this.members.flatMap(initialClusterOf).find(([, each]) => isSame(each))?.[0];
    const known =
      this.members.find(each => isSame(ownPeerUrl(each))) ?? this.members.find(each => isSame(each.listedUrl));
    const isHostTaken = this.members.some(each => hostOfUrl(peerUrlOf(each)) === hostOfUrl(url));
    const member =
      known ?? (name ? this.named(name) : this.named(isHostTaken ? addressOf(url) : hostOfUrl(url), false));
    member.listedUrl ??= url;
    return member;
  }

  addRow(row: ListedMember, owner?: KnownMember): void {
    const member = owner ?? this.withId(row.id) ?? (row.name ? this.named(row.name) : this.at(row.peerUrl));
    Object.assign(member, { listed: row, listedUrl: row.peerUrl }).ids.add(row.id);
  }

  addRun(member: KnownMember, run: MemberRun): void {
    member.runs.push(run);
    if (run.id !== undefined) {
      member.ids.add(run.id);
    }
  }

  /** Adds a file that says whose it is. Returns false if it does not. */
  addNamedFile(file: ReadFile): boolean {
    const { settings, directory } = file;
    const id = directory?.log?.memberId;
    const stored = typeof directory?.database === 'object' ? directory.database.members : [];
    const name =
      settings?.settings.find(each => each.name === 'name' && /^[\w.-]+$/.test(each.value))?.value ??
      stored.find(each => each.id === id || (id === undefined && stored.length === 1))?.name;
    const member =
      this.onNode(file.name) ?? this.withId(id?.toString(16)) ?? (name === undefined ? undefined : this.named(name));
    member?.files.push(file);
    if (id) {
      member?.ids.add(id.toString(16));
    }
    return member !== undefined;
  }

  ownerOfRun({ id, file, origin }: MemberRun, isOnlyLog: boolean): KnownMember {
    const folder = findNodeFolder(file);
    const path = `${file}/${origin}`;
    const isCompatible = ({ ids }: KnownMember) => id === undefined || ids.size === 0;
    const neighbors = this.members.filter(member => this.placesOf(member).some(place => place.startsWith(folder)));
    const [neighbor] =
      neighbors.length === 1 && !neighbors[0]?.runs.some(run => run.file === file && run.origin !== origin)
        ? neighbors
        : [];
    const listed = this.members.flatMap(initialClusterOf).find(([name]) => mentions(path, name));
    const place =
      folder.split('/').findLast(name => !/^(?:etcd|logs?|var|\.*)$/.test(name)) || file.replace(/\.\w+$/, '');
    // The only log can be in any folder, such as Downloads.
    const label = origin || (isOnlyLog && !mayNameNode(place) ? 'etcd' : place);
    return (
      this.withId(id) ??
      this.members.find(member => isCompatible(member) && mentions(path, member.name)) ??
      (listed && this.named(listed[0])) ??
      (neighbor && isCompatible(neighbor) ? neighbor : undefined) ??
      this.named(this.members.some(({ name }) => name === label) && id !== undefined ? id : label, false)
    );
  }

  /** Returns the member that a file names, or else the only one in the nearest folder that has any. */
  ownerOfFile(file: ReadFile): KnownMember | undefined {
    const { name, port, metrics, directory, settings, certificates } = file;
    if (port) {
      const host = hostOfUrl(port.url);
      const known = this.members.filter(
        each => hostOfUrl(peerUrlOf(each) ?? memberFlag(each, 'advertise-client-urls')) === host,
      );
      const endpoint = name.split(' ')[0] ?? '';
      const listed =
        this.asked.get(endpoint) ??
        onlyOne(
          this.members.filter(
            each => (each.listed?.clientUrl ?? memberFlag(each, 'advertise-client-urls')) === endpoint,
          ),
        );
      return listed ?? (known.length === 1 && !known[0]?.answer ? known[0] : this.named(endpoint, false));
    }
    const named = this.withId(metrics?.id) ?? this.members.filter(each => mentions(name, each.name)).at(-1);
    let near: readonly KnownMember[] = [];
    for (let folder = name; near.length === 0 && folder !== ''; ) {
      folder = folderOf(folder.slice(0, -1));
      near = this.members.filter(member => this.placesOf(member).some(place => place.startsWith(folder)));
    }
    const [only] = near.length === 1 && !(directory && near[0]?.files.some(each => each.directory)) ? near : [];
    const needsOwner = directory ?? metrics ?? settings ?? (near.length === 0 ? certificates[0] : undefined);
    // A folder often has the name of its node. A single file, a pipe or the clipboard does not.
    const label = directory ? name : folderOf(name).slice(0, -1) || (mayNameNode(name) ? name : 'etcd');
    return named ?? only ?? (needsOwner && this.named(label, false));
  }

  /** Adds the members that the logs and the databases of the others list, and those that they fail to reach. */
  addPeers(): void {
    const runs = this.members.flatMap(member => member.runs).sort((a, b) => a.to - b.to);
    const stored = this.members
      .flatMap(({ files }) => files)
      .flatMap(({ directory }) => (typeof directory?.database === 'object' ? directory.database.members : []));
    this.identifyDirectories(stored);
    for (const { id, name, peerUrls } of stored) {
      const url = withoutUrlCredentials(peerUrls[0] ?? '');
      const member = this.withId(id.toString(16)) ?? (name ? this.named(name) : this.at(url));
      member.listedUrl ??= url;
      member.ids.add(id.toString(16));
    }
    for (const run of runs) {
      for (const [id, url] of run.peerUrls) {
        const member = this.withId(id) ?? this.at(url);
        member.ids.add(id);
        member.listedUrl = url;
      }
    }
    for (const { peer, detail, kind } of runs.flatMap(run => [...run.signals.values()])) {
      if (peer !== '' && kind === 'peerFailed' && detail !== '' && !this.withId(peer)) {
        this.at(detail).ids.add(peer);
      }
    }
    for (const { peer } of runs.flatMap(run =>
      signalsOf(run, 'peerFailed', 'voteRequest', 'otherCluster', 'rejectedRemoved', 'clockDrift'),
    )) {
      if (peer !== '' && !this.withId(peer)) {
        this.named(peer, false).ids.add(peer);
      }
    }
  }

  /**
   * Without its log, a data directory does not say whose it is. As many directories as missing members are those
   * members.
   */
  private identifyDirectories(stored: readonly SnapshotMember[]): void {
    const anonymous = this.members.filter(
      ({ ids, files }) => ids.size === 0 && files.some(({ directory }) => directory),
    );
    const missing = new Map(
      stored.map(({ id, name = '' }) => [id.toString(16), name] as const).filter(([id]) => !this.withId(id)),
    );
    for (const [id, name] of missing) {
      const free = anonymous.filter(({ ids }) => ids.size === 0);
      const named = free.find(member => mentions(member.name, name));
      const isAllThere = anonymous.length === missing.size && missing.size > 1;
      const member =
        named ??
        (isAllThere ? free.find(each => ![...missing.values()].some(other => mentions(each.name, other))) : undefined);
      member?.ids.add(id);
    }
  }

  /** Makes one member of an excerpt that has only an ID, and of the settings that have the peer URL of that ID. */
  joinNamesWithLogs(): void {
    for (const { name, files } of this.members.filter(
      ({ isNamed, runs, ids }) => isNamed && runs.length + ids.size === 0,
    )) {
      const named = this.named(name);
      const logged = this.members.find(each => !each.isNamed && each.listedUrl && each.listedUrl === ownPeerUrl(named));
      if (logged) {
        this.members.splice(this.members.indexOf(named), 1);
        Object.assign(logged, { name, isNamed: true }).files.push(...files);
      }
    }
  }

  private placesOf({ runs, files }: KnownMember): readonly string[] {
    return [...new Set([...runs.map(({ file }) => file), ...files.map(({ name }) => name)])];
  }
}

/** An address that several members advertise identifies none of them. */
function onlyOne(members: readonly KnownMember[]): KnownMember | undefined {
  return members.length === 1 ? members[0] : undefined;
}
