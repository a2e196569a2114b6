import { childOf, type JsonValue, listAt, objectAt, textAt } from '../json';

/** Returns true if a label selector (k8s.io/apimachinery, metav1.LabelSelector) matches labels. An empty selector matches all. */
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
