import assert from 'node:assert/strict';
import { placesThatReadEditors } from '#vscode/values/marks/chatContext';

function places(enabled: unknown, disableAIFeatures?: boolean): readonly string[] {
  const settings: Readonly<Record<string, unknown>> = {
    'chat.implicitContext.enabled': enabled,
    'chat.disableAIFeatures': disableAIFeatures,
  };
  return placesThatReadEditors({ get: (name: string) => settings[name] as never });
}

describe('placesThatReadEditors', () => {
  it('returns where the chat adds text from editors to prompts', () => {
    assert.deepEqual(places({ panel: 'always' }), ['panel']);
    assert.deepEqual(places({ panel: 'never', editor: 'first' }), ['editor']);
  });

  it('returns nothing if the context or the chat is turned off, or if there is no chat', () => {
    assert.deepEqual(places({ panel: 'never' }), []);
    assert.deepEqual(places({ panel: 'always' }, true), []);
    assert.deepEqual(places(undefined), []);
  });
});
