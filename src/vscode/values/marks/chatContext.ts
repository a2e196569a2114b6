import type { WorkspaceConfiguration } from 'vscode';
import { isRecord } from '#core/base/collections';

/** VS Code's setting: `never`, `first` or `always` for each place of the chat, such as `panel`. */
export const implicitContext = 'chat.implicitContext.enabled';

/** Returns the places of VS Code's chat that add text from editors to prompts. Empty if the chat is disabled. */
export function placesThatReadEditors(configuration: Pick<WorkspaceConfiguration, 'get'>): readonly string[] {
  const places = configuration.get<unknown>(implicitContext);
  const isDisabled = configuration.get<unknown>('chat.disableAIFeatures') === true;
  // Some editors based on VS Code have no such setting.
  return isRecord(places) && !isDisabled ? Object.keys(places).filter(place => places[place] !== 'never') : [];
}
