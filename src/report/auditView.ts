/** What an audit of encryption at rest shows, as data. None of it contains a secret value. */

import { count, flag, oneOf, optional, record, type ShapeType, text } from '../core/base/shape';
import type { Level } from './reportView';
import type { Verdict } from './verdict';

/** The maximum numbers of items that the panel displays at a time. The rest is summarized. */
export const maxResources = 500;
export const maxFindings = 200;
export const maxNamespaces = 1_000;
/** The maximum number of table rows that one request can return. */
export const maxRows = 500;

/** How an object is stored in etcd. */
export const atRestStates = ['encrypted', 'labelled', 'stale', 'unreadable', 'plaintext', 'plain'] as const;
export type AtRestState = (typeof atRestStates)[number];

/**
 * `labelled`: the value begins like an encrypted one, but cannot be decrypted without a configuration. `plaintext`: the
 * value should be encrypted, but is not. `plain`: the value is not expected to be encrypted.
 */
const state = oneOf(...atRestStates);
export interface Segment {
  /** Provider, version and key, for example `aescbc v1 · key-a`, or a description of plaintext. */
  readonly label: string;
  readonly provider: string;
  readonly state: AtRestState;
  readonly count: number;
}

export interface ResourceView {
  readonly name: string;
  readonly total: number;
  readonly segments: readonly Segment[];
}

/** The actions that a finding can offer. */
export const findingAction = oneOf(
  'createConfiguration',
  'chooseConfiguration',
  'decryptAll',
  'auditFiles',
  'includeLog',
);
export type FindingAction = ShapeType<typeof findingAction>;

export interface FindingView {
  readonly level: Level;
  readonly title: string;
  readonly explanation: string;
  /** The names of the first affected objects. */
  readonly objects?: string;
  /** Each command has its own Copy button. */
  readonly commands: readonly string[];
  readonly actions: readonly FindingAction[];
  /** The state of the affected rows in the table. */
  readonly state?: AtRestState;
}

export interface GroupView {
  readonly name: string;
  readonly counts: Readonly<Record<AtRestState, number>>;
  readonly total: number;
}

export interface ProgressView {
  readonly done: number;
  readonly total: number;
}

export interface AuditView {
  readonly phase: 'running' | 'done' | 'cancelled' | 'failed';
  /** The name of the connection. */
  readonly name: string;
  /** Short facts about what was read and when. */
  readonly facts: readonly string[];
  /** The source of the configuration, if there is one. */
  readonly configuration?: string;
  readonly progress?: ProgressView;
  /** Absent while the audit runs. */
  readonly verdict?: Verdict & {
    readonly summary: string;
    readonly actions?: readonly FindingAction[];
  };
  readonly resources: readonly ResourceView[];
  readonly findings: readonly FindingView[];
  readonly namespaces: readonly GroupView[];
  readonly types: readonly GroupView[];
  /** The number of rows in the table, and of objects that it omits. */
  readonly objects: { readonly listed: number; readonly omitted: number };
}

export const rowColumns = ['resource', 'namespace', 'name', 'atRest', 'state', 'type'] as const;
const column = oneOf(...rowColumns);
export type RowColumn = ShapeType<typeof column>;

export const rowQuery = record({
  from: count,
  limit: count,
  sort: column,
  descending: flag,
  /** The string that a row must contain. */
  text: text(500),
  state: optional(state),
});
export type RowQuery = ShapeType<typeof rowQuery>;

export interface RowView {
  /** Identifies the key in later requests, within one audit. */
  readonly id: number;
  readonly resource: string;
  readonly namespace: string;
  readonly name: string;
  readonly atRest: string;
  readonly type: string;
  readonly state: AtRestState;
}
