import assert from 'node:assert/strict';
import { commandList } from '#manifest/commandList';
import { terminalCommand } from '#report/writers/terminalCommands';
import { readTranslatedTexts } from '#test/support/translatedTexts';

/** Parts of the sentences that no terminal prints, because their task or their branch exists only in VS Code. */
const onlyInWindows = [
  'to create a configuration with the steps to roll it out',
  'choose Restore This Version',
  'run Undo Last Change again',
  'choose Replace Member',
  'Its deletions then appear on this page',
  'Undo this edit',
  'with Set EncryptionConfiguration',
];

describe('the sentences of the capabilities', () => {
  it('name no command of VS Code that a terminal cannot replace with its own', () => {
    // A single word, such as Restore, also begins ordinary sentences.
    const titles = Object.values(commandList)
      .map(({ title }) => title.replace(/…$/, ''))
      .filter(title => title.includes(' '));
    const asInTerminal = (text: string) =>
      text.replaceAll(/\*\*(.+?)\*\*/g, (all, title) => terminalCommand(title) ?? all);
    const sentences = readTranslatedTexts(['src/capabilities']).filter(text => /[.:]( |$)/.test(text));
    const naming = sentences
      .filter(text => titles.some(title => asInTerminal(text).includes(title)))
      .filter(text => !onlyInWindows.some(part => text.includes(part)));
    assert.deepEqual(naming, [], 'Use nameCommand.');
  });
});
