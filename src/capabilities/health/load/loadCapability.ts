import { setTimeout as sleep } from 'node:timers/promises';
import * as l10n from '@vscode/l10n';
import { throwIfAborted } from '#core/base/errors';
import { count, type Shape, type ShapeType } from '#core/base/shape';
import { startMeasuringLoad } from '#core/health/measureLoad';
import { prefixFromInput } from '#report/keyInput';
import type { KubernetesPresence } from '#report/kubernetesAdvice';
import { numberTexts } from '#report/messageText';
import { type Capability, field, inputOf, jsonFormat } from '../../capability';
import { detectKubernetes } from '../../detectKubernetes';
import { nameField, namespaceFields } from '../../nameFields';
import { type Load, loadOf, loadReport } from './loadView';

const defaultSeconds = 5;
const maxSeconds = 60;
const seconds: Shape<number> = (value): value is number => count(value) && value >= 1 && value <= maxSeconds;

const input = inputOf({
  prefix: nameField(
    'read',
    l10n.t('Counts only the writes of this prefix, or of objects as for kubectl. Default: all keys.'),
  ),
  ...namespaceFields(),
  seconds: field.count(
    l10n.t(
      'How long to measure, up to {max}. Default: {usual}.',
      numberTexts({ max: maxSeconds, usual: defaultSeconds }),
    ),
    seconds,
  ),
});

export const loadCapability: Capability<'cluster', ShapeType<typeof input>, Load> = {
  title: l10n.t('Measure Load'),
  description: l10n.t(
    'Measures requests, bytes and slow calls by member and method, and lists the prefixes and keys that are written most.',
  ),
  needs: 'cluster',
  effect: 'reads',
  input,
  run: async (source, { prefix = '', seconds = defaultSeconds }, { signal, progress }) => {
    const { configuration, store } = source;
    throwIfAborted(signal);
    // Nothing waits for this: on an overloaded cluster, the measurement matters more than the choice of advice.
    let hasKubernetes: KubernetesPresence;
    void detectKubernetes(source).then(answer => {
      hasKubernetes = answer;
    });
    const finish = await startMeasuringLoad(store, signal, prefixFromInput(prefix));
    for (let second = 1; second <= seconds; second++) {
      await sleep(1000, undefined, { signal }).catch(() => throwIfAborted(signal));
      progress?.(second / seconds);
    }
    const load = loadOf(configuration, await finish());
    return { ...load, hasKubernetes };
  },
  report: loadReport,
  formats: [
    jsonFormat(l10n.t('the counts of each member, method and key'), ({ hasKubernetes: _, ...counts }) => counts),
  ],
};
