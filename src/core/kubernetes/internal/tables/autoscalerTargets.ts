/**
 * The column TARGETS of a HorizontalPodAutoscaler, by the rules of formatHPAMetrics in pkg/printers/internalversion of
 * Kubernetes 1.34.
 */

import { type JsonObject, type JsonValue, numberAt, objectAt, objectsAt, textAt } from '../../../formats/json';
import { noneCell } from '../../tableLayout';

const maxMetrics = 2;
const unknown = '<unknown>';

/** Returns `cpu: 40%/80%, 3/10 (avg) + 1 more...`. */
export function formatTargets(autoscaler: JsonValue): string {
  // Older clusters have stored autoscaling/v1, which has fields only for the processor.
  const target = percentAt(objectAt(autoscaler, 'spec'), 'targetCPUUtilizationPercentage');
  if (target !== undefined) {
    return `cpu: ${percentAt(objectAt(autoscaler, 'status'), 'currentCPUUtilizationPercentage') ?? unknown}/${target}`;
  }
  const metrics = objectsAt(autoscaler, 'spec', 'metrics');
  const shown = metrics
    .slice(0, maxMetrics)
    .map((metric, index) => formatMetric(metric, objectAt(autoscaler, 'status', 'currentMetrics', index)));
  const more = metrics.length > maxMetrics ? ` + ${metrics.length - maxMetrics} more...` : '';
  return (shown.join(', ') || noneCell) + more;
}

function formatMetric(metric: JsonObject, status: JsonObject): string {
  const source = (textAt(metric, 'type') ?? '').replace(/^./, letter => letter.toLowerCase());
  const target = objectAt(metric, source, 'target');
  const current = objectAt(status, source, 'current');
  const isAverage = textAt(target, 'averageValue') !== undefined;
  const compare = (field: string) => `${textAt(current, field) ?? unknown}/${textAt(target, field) ?? unknown}`;
  switch (source) {
    case 'pods':
      return compare('averageValue');
    case 'external':
    case 'object':
      return isAverage ? `${compare('averageValue')} (avg)` : compare('value');
    case 'resource':
    case 'containerResource': {
      const shares = `${percentAt(current, 'averageUtilization') ?? unknown}/${percentAt(target, 'averageUtilization') ?? '<auto>'}`;
      return `${textAt(metric, source, 'name') ?? ''}: ${isAverage ? compare('averageValue') : shares}`;
    }
    default:
      return '<unknown type>';
  }
}

function percentAt(object: JsonObject, field: string): string | undefined {
  const percent = numberAt(object, field);
  return percent === undefined ? undefined : `${percent}%`;
}
