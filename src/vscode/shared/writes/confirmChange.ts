import {
  type ChangeExtent,
  type ChangeTarget,
  textToType,
  typingPrompt,
} from '../../../capabilities/typedConfirmation';
import { confirmByTyping } from '../dialogs/confirmation';

/**
 * Asks the user to type what {@link textToType} returns, because Enter alone confirms a dialog. Call this after the question of each command
 * that writes to a cluster. Returns true immediately if a click is enough, and false if the connection no longer exists.
 */
export async function confirmChange(
  title: string,
  configuration: ChangeTarget | undefined,
  extent: ChangeExtent = {},
): Promise<boolean> {
  if (!configuration) {
    return false;
  }
  const expected = textToType(configuration, extent);
  return expected === undefined || confirmByTyping({ title, prompt: typingPrompt(configuration, extent), expected });
}
