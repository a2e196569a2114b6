/**
 * Finds the user of a write in the audit logs of API servers. Source of the format: k8s.io/apiserver,
 * pkg/apis/audit/v1/types.go. Bodies can hold Secrets, so nothing of them is kept but the resource version.
 */

import { EtcdscopeError, throwIfAborted, throwUnless } from '../base/errors';
import { yieldIfDue } from '../base/eventLoop';
import type { CallOptions } from '../base/keyValue';
import { listAt, numberAt, textAt, timeAt, tryParseJson } from '../formats/json';
import { AuditEvents } from './internal/auditEvents';
import { kindOfResource, placesOfKind } from './objectKinds';
import { describeGroupedKey } from './registryObjects';
import type { EtcdPrefixes } from './registryPath';

/** A request that can have written. */
export interface AuditEntry {
  readonly action: 'created' | 'changed' | 'deleted';
  readonly group: string;
  readonly resource: string;
  readonly subresource: string;
  readonly namespace: string;
  /** Empty for a generated name, and for the deletion of a collection. */
  readonly name: string;
  /** The user as whom the request has acted, and the one who has impersonated that user. */
  readonly user: string;
  readonly impersonator: string | undefined;
  readonly manager: string;
  /** The write is between these times, in milliseconds since 1970. */
  readonly from: number;
  readonly to: number;
  /** The revision of the write. Only the level RequestResponse has it. */
  readonly revision: string | undefined;
  /** True if the API server has given up waiting. etcd can still have committed the write. */
  readonly isTimedOut: boolean;
}

export interface AuditUser {
  /** Several if the requests of several users match. */
  readonly names: readonly string[];
  readonly impersonator?: string | undefined;
  /** False if only the object, the verb and the time match. */
  readonly isCertain: boolean;
  /** The time of the request, if only one matches. */
  readonly time?: number | undefined;
}

/**
 * Yields the files at one of the paths that the user has given.
 * @param omit Called for a file that cannot be read.
 */
export type AuditFiles = (
  path: string,
  omit: () => void,
) => AsyncIterable<{ readonly content: AsyncIterable<Uint8Array> | Iterable<Uint8Array> }>;

/** The subresources through which a request writes its object. The empty one is the object itself. */
const storedSubresources: ReadonlySet<string> = new Set([
  '',
  'status',
  'scale',
  'binding',
  'eviction',
  'finalize',
  'ephemeralcontainers',
  'resize',
  'approval',
]);

/** The number of entries that are kept: the last ones that were read. */
const maxEntries = 200_000;
const maxText = 253;
const stageMark = Buffer.from('"stage"');
const verbMark = Buffer.from('"verb"');
/** The bytes of the field `verb`, with the start of its value. */
const verbBytes = 20;

/** Audit logs that are read again for each question, because they can be large and are still being written. */
export class AuditLog {
  /** True if the last read has dropped entries, or could not read all of a file. */
  isCut = false;
  /** The paths in which the last read has found no event at all. */
  pathsWithoutEvents: readonly string[] = [];
  /** Whether a search for users has found any. Undefined before the first search. */
  hasHelped: boolean | undefined;

  constructor(
    private readonly files: AuditFiles,
    private readonly paths: readonly string[],
  ) {}

  /**
   * Returns the entries that are wanted, without those of Events and Leases.
   * @throws EtcdscopeError `file.unreadable`, also with the reason `noAuditLog`; `cancelled`; what the files throw.
   */
  async read(isWanted: (entry: AuditEntry) => boolean, { signal }: CallOptions = {}): Promise<readonly AuditEntry[]> {
    const entries: AuditEntry[] = [];
    const pathsWithEvents = new Set<string>();
    this.isCut = false;
    const omit = () => {
      this.isCut = true;
    };
    for (const path of this.paths) {
      for await (const { content } of this.files(path, omit)) {
        for await (const events of readEvents(content, omit)) {
          throwIfAborted(signal);
          await yieldIfDue();
          // The log of an API server itself can have the field `auditID` too.
          if (events.some(event => event.includes(stageMark))) {
            pathsWithEvents.add(path);
          }
          for (const event of events.filter(canBeWrite)) {
            const entry = entryOf(event.toString(), omit);
            if (entry && isWanted(entry)) {
              entries.push(entry);
            }
          }
          if (entries.length > maxEntries) {
            entries.splice(0, maxEntries / 4);
            this.isCut = true;
          }
        }
      }
    }
    if (pathsWithEvents.size === 0) {
      throw new EtcdscopeError('file.unreadable', { path: this.paths.join(', '), reason: 'noAuditLog' });
    }
    this.pathsWithoutEvents = this.paths.filter(path => !pathsWithEvents.has(path));
    return entries.sort((a, b) => a.from - b.from);
  }

  /** Records the outcome of a search for users, so that an answer can say if the logs have added nothing to it. */
  recordSearch(hasFound: boolean): void {
    this.hasHelped ||= hasFound;
  }
}

/** Most events are reads, and parsing them would take most of the time. */
function canBeWrite(event: Buffer): boolean {
  for (let at = event.indexOf(verbMark); at >= 0; at = event.indexOf(verbMark, at + 1)) {
    if (/: *"(?:create|update|patch|delete)/.test(event.toString('latin1', at, at + verbBytes))) {
      return true;
    }
  }
  return false;
}

/** Yields the events of each chunk. @param omit Called for an event that is too long, and if the file is cut off. */
async function* readEvents(
  content: AsyncIterable<Uint8Array> | Iterable<Uint8Array>,
  omit: () => void,
): AsyncGenerator<readonly Buffer[]> {
  const events = new AuditEvents(omit);
  try {
    for await (const chunk of content) {
      yield events.read(Buffer.from(chunk.buffer, chunk.byteOffset, chunk.length));
    }
  } catch (error) {
    throwUnless(error, 'file.unreadable', 'snapshot.notUnpacked');
    omit();
  }
  events.end();
}

const actions = new Map<unknown, AuditEntry['action']>([
  ['create', 'created'],
  ['update', 'changed'],
  ['patch', 'changed'],
  ['delete', 'deleted'],
  ['deletecollection', 'deleted'],
]);

/** @param omit Called if the text is not valid JSON. */
function entryOf(json: string, omit: () => void): AuditEntry | undefined {
  const event = tryParseJson(json);
  if (event === undefined) {
    omit();
    return undefined;
  }
  // The copy keeps no slice of the text alive.
  const text = (...path: string[]) => Buffer.from(textAt(event, ...path)?.slice(0, maxText) ?? '').toString();
  const [group = '', resource = '', subresource = '', namespace = '', name = ''] = [
    'apiGroup',
    'resource',
    'subresource',
    'namespace',
    'name',
  ].map(field => text('objectRef', field));
  const query = new URLSearchParams(textAt(event, 'requestURI')?.split('?')[1]);
  const from = timeAt(event, 'requestReceivedTimestamp');
  const to = timeAt(event, 'stageTimestamp');
  const code = numberAt(event, 'responseStatus', 'code') ?? 0;
  // An apply can create an object.
  const verb = code === httpStatus.created ? 'created' : actions.get(text('verb'));
  const actionOfSubresource = subresource === 'eviction' ? 'deleted' : 'changed';
  const action = subresource === '' ? verb : actionOfSubresource;
  const isStored = storedSubresources.has(subresource) && !/^(events|leases|\w*reviews|)$/.test(resource);
  const isTimedOut = code === httpStatus.gatewayTimeout;
  const isDone =
    text('stage') === 'ResponseComplete' &&
    ((code >= 200 && code < 300) || isTimedOut) &&
    !query.has('dryRun') &&
    // Only the body of a deletion has options.
    (verb !== 'deleted' || listAt(event, 'requestObject', 'dryRun').length === 0);
  const revision = text('responseObject', 'metadata', 'resourceVersion') || undefined;
  const isUnchanged = action === 'changed' && revision === text('requestObject', 'metadata', 'resourceVersion');
  if (isUnchanged || !verb || !action || !isStored || !isDone || from === undefined || to === undefined) {
    return undefined;
  }
  const own = text('user', 'username');
  const impersonated = text('impersonatedUser', 'username');
  return {
    ...{ action, group, resource, subresource, name, from, to, isTimedOut },
    // The entry of a namespace has its own name there.
    namespace: resource === 'namespaces' ? '' : namespace,
    user: impersonated || own,
    impersonator: impersonated ? own : undefined,
    manager: (query.get('fieldManager') ?? text('userAgent').split('/')[0] ?? '').slice(0, maxText),
    revision,
  };
}

const httpStatus = { created: 201, gatewayTimeout: 504 } as const;

/** Returns the key of the object of an entry, relative to the prefix of its API server. */
export function keyPathOfAuditEntry({ group, resource, namespace, name }: AuditEntry): string {
  const kind = kindOfResource(resource);
  const { paths, isGuess } = placesOfKind({ kind: kind ?? '', group, namespace: namespace || undefined, name });
  return (!isGuess && paths[0]) || [group, resource, namespace, name].filter(Boolean).join('/');
}

/** By {@link idOfAuditEntry}, each list in the order of time. */
export type AuditEntriesById = ReadonlyMap<string, readonly AuditEntry[]>;

export interface SoughtWrite {
  readonly key: Uint8Array;
  /** Only `created`, `changed` and `deleted` can have a user. */
  readonly action: string;
  readonly revision?: bigint | undefined;
  /** Its field manager, if it has recorded one. */
  readonly writer?: string | undefined;
  /** The bounds of its time as far as they are known, in milliseconds since 1970. */
  readonly from?: number | undefined;
  readonly to?: number | undefined;
  readonly isStatus?: boolean;
}

/** Identifies the object of an entry. */
export function idOfAuditEntry({
  group,
  resource,
  namespace,
  name,
}: Pick<AuditEntry, 'group' | 'resource' | 'namespace' | 'name'>): string {
  return `${group}/${resource}/${namespace}/${name}`;
}

/** Returns the ids of the entries that can be about a key: those with its name, then those without a name. */
export function auditIdsOfKey(key: Uint8Array, etcdPrefixes: EtcdPrefixes): readonly string[] {
  const { resource, group = '', namespace = '', name } = describeGroupedKey(key, etcdPrefixes) ?? {};
  return resource && name ? [name, ''].map(each => idOfAuditEntry({ group, resource, namespace, name: each })) : [];
}

/**
 * Milliseconds by which the time of a write can be outside of its request: Leases have the clocks of other machines.
 */
const tolerance = 1000;
const maxNames = 3;

/** Returns who has made a write; undefined if no entry matches, as for a direct write to etcd. */
export function findAuditUser(
  entries: AuditEntriesById,
  write: SoughtWrite,
  etcdPrefixes: EtcdPrefixes,
): AuditUser | undefined {
  const { action, revision, writer, from = 0, to: end = Number.POSITIVE_INFINITY, isStatus = false } = write;
  // Kubernetes cuts off the fractions of a second.
  const to = end === from ? end + 999 : end;
  const own = auditIdsOfKey(write.key, etcdPrefixes).flatMap(id => entries.get(id) ?? []);
  // A request that changes nothing returns the revision of the write before it, and so does a deletion.
  const [exact, ...later] =
    action === 'deleted' ? [] : own.filter(entry => entry.revision === `${revision}` && entry.subresource !== 'scale');
  const within = (margin: number) =>
    own.filter(
      entry =>
        entry.action === action &&
        (entry.subresource === 'status') === isStatus &&
        (writer ?? entry.manager) === entry.manager &&
        entry.to >= from - margin &&
        entry.from <= to + margin,
    );
  const isExact =
    exact !== undefined &&
    (writer ?? exact.manager) === exact.manager &&
    // Of two requests that overlap, either can have been the one that changed nothing.
    !later.some(
      entry => entry.from <= exact.to && entry.user !== exact.user && (writer ?? entry.manager) === entry.manager,
    ) &&
    exact.to >= from - tolerance &&
    exact.from <= to + tolerance &&
    !within(tolerance).some(entry => entry.revision === undefined && entry.from < exact.from);
  if (!isExact && action === 'changed' && write.from === undefined) {
    // Any request for this object would match.
    return undefined;
  }
  let timely = isExact ? [exact] : within(0);
  if (timely.length === 0) {
    timely = within(tolerance);
  }
  const found = action === 'deleted' ? findDeletion(own, timely, to) : preferNamed(timely);
  const names = [...new Set(found.map(({ user }) => user))];
  const [first] = found;
  return first && names.length <= maxNames
    ? {
        names,
        impersonator: names.length === 1 ? first.impersonator : undefined,
        isCertain: isExact,
        time: found.length === 1 ? first.from : undefined,
      }
    : undefined;
}

function preferNamed(entries: readonly AuditEntry[]): readonly AuditEntry[] {
  const named = entries.filter(({ name }) => name !== '');
  return named.length > 0 ? named : entries;
}

/** Returns the one among the timely requests that began the deletion of an object, or none. */
function findDeletion(own: readonly AuditEntry[], timely: readonly AuditEntry[], to: number): readonly AuditEntry[] {
  // Without a time, the deletion is the last one. A garbage collector or a kubelet only finishes what the first request
  // has begun.
  const created = own.findLast(entry => entry.name !== '' && entry.action === 'created' && entry.from <= to)?.from ?? 0;
  const request = timely.find(entry => entry.name !== '' && entry.from >= created);
  const ofCollection = timely.findLast(entry => entry.name === '' && entry.from <= (request?.from ?? entry.from));
  const isBegun = request?.manager === 'kubelet' && ofCollection !== undefined && ofCollection.from >= created;
  const ofDeletion = isBegun ? ofCollection : (request ?? ofCollection);
  return ofDeletion ? [ofDeletion] : [];
}
