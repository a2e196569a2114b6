/** An action of a page, such as `{ kind: 'refresh' }` or `{ kind: 'diff', index: 3 }`. */
type Action<Plain extends string, Indexed extends string> =
  | { [Kind in Plain]: { readonly kind: Kind; readonly index?: undefined } }[Plain]
  | { [Kind in Indexed]: { readonly kind: Kind; readonly index: number } }[Indexed];

interface ActionKinds<Plain, Indexed> {
  readonly plain: readonly Plain[];
  /** The kinds whose id has the index of a row. A kind can be in both lists. */
  readonly indexed: readonly Indexed[];
  readonly separator?: string;
}

interface ActionIds<T> {
  /** @param tableVersion Makes the id differ from those of a former table, which `ReportTabs` then ignores. */
  format(action: T, tableVersion?: number): string;
  /** Returns undefined for an unknown id. */
  parse(id: string): T | undefined;
}

/** The union of the actions that {@link defineActionIds} was given. */
export type PageAction<Ids> = Ids extends ActionIds<infer T> ? T : never;

/** Returns the conversions between the actions of a page and the ids of its buttons, such as `diff 3`. */
export function defineActionIds<Plain extends string, Indexed extends string>({
  plain,
  indexed,
  separator = ' ',
}: ActionKinds<Plain, Indexed>): ActionIds<Action<Plain, Indexed>> {
  return {
    format: ({ kind, index }, tableVersion) =>
      [kind, index, tableVersion].filter(part => part !== undefined).join(separator),
    parse: id => {
      const [name, index] = id.split(separator);
      if (index === undefined) {
        const kind = plain.find(each => each === name);
        return kind === undefined ? undefined : { kind };
      }
      const kind = indexed.find(each => each === name);
      return kind !== undefined && /^\d+$/.test(index) ? { kind, index: Number(index) } : undefined;
    },
  };
}
