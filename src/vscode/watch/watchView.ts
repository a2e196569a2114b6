import { errorAbout } from '#capabilities/errorAbout';
import type { PinView, WatchView } from '#protocol/watch';
import { errorSentence, errorSummary } from '#report/errors/errorSentences';
import { shortened } from '#report/messageText';
import { isReadOnly } from '../shared/connections/connection';
import type { Services } from '../shared/services';
import { readable, scopeText } from '../shared/writeLists/rowNames';
import { stateView } from '../shared/writeLists/stateView';
import type { RunState } from '../shared/writeLists/watchRun';
import type { EntryRows } from './entryRows';
import type { Pin, WatchModel } from './watchModel';
import type { WatchScope } from './watchScope';

export interface ViewParts {
  readonly model: WatchModel;
  readonly state: RunState;
  readonly scope: WatchScope;
  readonly services: Services;
  readonly isEmpty: boolean;
  /** Undefined until the code that describes changes is loaded. */
  readonly rows: EntryRows | undefined;
}

/** Returns everything that the page shows except the list and the figures. */
export function watchView({ model, state, scope, services, rows, isEmpty }: ViewParts): WatchView {
  const { connections } = services;
  const configuration = connections.find(scope.connectionId)?.configuration;
  return {
    name: shortened(configuration?.name ?? scope.connectionId),
    scope: scopeText(scope),
    state: stateView(state, {
      now: Date.now(),
      isEmpty,
      sentence: error => errorSentence(errorAbout(error, scope), connections),
      summary: errorSummary,
    }),
    filter: model.filter,
    isPaused: model.isPaused,
    isWritable: configuration !== undefined && !isReadOnly(connections.find(scope.connectionId)),
    resources: model.seenNames.resources,
    namespaces: model.seenNames.namespaces,
    pins: model.pins.map(pin => pinView(pin, rows)),
  };
}

function pinView({ id, key, count, latest }: Pin, rows: EntryRows | undefined): PinView {
  const [row] = latest && rows ? rows.rows([latest]).rows : [];
  return { id, key: readable(key), count, latest: row };
}
