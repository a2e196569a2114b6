/** Parses and matches label selectors. */
import type { JsonObject, JsonValue } from '../formats/json';
import { childOf, listAt, objectAt, textAt } from '../formats/json';

/**
 * Returns true if a label selector (k8s.io/apimachinery, metav1.LabelSelector) matches labels. An empty selector
 * matches all.
 */
export function matchesSelector(selector: JsonValue | undefined, labels: JsonValue | undefined): boolean {
  return (
    Object.entries(objectAt(selector, 'matchLabels')).every(([name, value]) => childOf(labels, name) === value) &&
    listAt(selector, 'matchExpressions').every(expression => {
      const operator = textAt(expression, 'operator') ?? '';
      const value = childOf(labels, textAt(expression, 'key') ?? '');
      const isThere = value !== undefined && (!operator.endsWith('In') || listAt(expression, 'values').includes(value));
      return isThere === (operator === 'In' || operator === 'Exists');
    })
  );
}

const requirement = /^(!?)\s*(\w[\w./-]*)\s*(?:(==?|!=)\s*([\w.-]*)|\s(in|notin)\s*\(([\w.,\s-]*)\))?$/;

/**
 * Reads the `-l` of kubectl, such as `app=web,tier notin (db),!canary`, for {@link matchesSelector}. Returns undefined
 * if it is not valid.
 */
export function parseLabelSelector(text: string): JsonObject | undefined {
  const matchExpressions: JsonObject[] = [];
  for (const part of text.split(/,(?![^(]*\))/)) {
    const [, negation, key, sign, value, word, list] = requirement.exec(part.trim()) ?? [];
    const values = (value ?? list)?.split(',').map(each => each.trim());
    if (key === undefined || (negation && values)) {
      return undefined;
    }
    const isNegated = negation === '!' || sign === '!=' || word === 'notin';
    const positive = values ? 'In' : 'Exists';
    const negative = values ? 'NotIn' : 'DoesNotExist';
    matchExpressions.push({ key, operator: isNegated ? negative : positive, values: values ?? [] });
  }
  return { matchExpressions };
}
