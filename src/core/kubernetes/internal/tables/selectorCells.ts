/** Selectors as kubectl prints them. Source: k8s.io/apimachinery, pkg/labels. */

import { type JsonObject, listAt, objectAt, objectsAt, textAt } from '../../../formats/json';
import { noneCell } from '../../tableLayout';

/** Returns `app=web,tier=db`. */
export function formatLabels(labels: JsonObject): string {
  const pairs = Object.keys(labels).map(name => `${name}=${textAt(labels, name)}`);
  return pairs.sort().join() || noneCell;
}

/** Returns `app=web,tier notin (db)` for a metav1.LabelSelector. */
export function formatLabelSelector(selector: JsonObject): string {
  const labels = objectAt(selector, 'matchLabels');
  const requirements = [
    ...Object.keys(labels).map(key => ({ key, text: `${key}=${textAt(labels, key)}` })),
    ...objectsAt(selector, 'matchExpressions').map(readExpression),
  ];
  requirements.sort((one, other) => Number(one.key > other.key) - Number(one.key < other.key));
  return requirements.map(({ text }) => text).join() || noneCell;
}

function readExpression(expression: JsonObject): { readonly key: string; readonly text: string } {
  const key = textAt(expression, 'key') ?? '';
  const operator = textAt(expression, 'operator') ?? '';
  switch (operator) {
    case 'Exists':
      return { key, text: key };
    case 'DoesNotExist':
      return { key, text: `!${key}` };
    default: {
      const values = listAt(expression, 'values').filter(value => typeof value === 'string');
      return { key, text: `${key} ${operator.toLowerCase()} (${values.sort().join()})` };
    }
  }
}
