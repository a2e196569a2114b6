/** A field that changed. */
export interface FieldChange {
  /** Such as `spec.replicas` or `status.conditions[Ready].status`. */
  readonly path: string;
  /** The changed line of a multi-line string, counted from 1. */
  readonly line?: number;
  readonly what: 'added' | 'removed' | 'changed';
  /** Present only if the value may be shown and is short enough. */
  readonly before?: string;
  readonly after?: string;
  /** The manager that owns the field now, if that was asked for. A removed field has none. */
  readonly manager?: string;
}
