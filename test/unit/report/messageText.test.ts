import assert from 'node:assert/strict';
import { nameText, shortened, withoutControls } from '#report/messageText';
import { documentName, withoutLinks } from '#vscode/shared/dialogs/inertText';

/** What VS Code takes for a link in a message: text in brackets, right before an address in parentheses. */
const link = /\[[^\]]+\]\((?:https?:\/\/|command:|file:)[^)\s]+/i;

describe('withoutLinks', () => {
  it('leaves nothing that would run a command', () => {
    const hostile = '/a/[click](command:workbench.action.terminal.new)';
    assert.match(hostile, link);
    assert.doesNotMatch(withoutLinks(hostile), link);
    assert.doesNotMatch(withoutLinks('[[a](](command:x)'), link);
  });

  it('leaves all else as it is', () => {
    assert.equal(withoutLinks("/registry/[a] (b) 'c'"), "/registry/[a] (b) 'c'");
  });
});

describe('documentName', () => {
  it('is one segment of a path that makes no link', () => {
    assert.equal(documentName('a/b\\c\n'), 'a b c');
    assert.doesNotMatch(documentName('[click](command:workbench.action.terminal.new)'), link);
  });
});

describe('nameText', () => {
  it('is the name, or anything else in quotes', () => {
    assert.equal(nameText('ReplicaSet/web-7d9f'), 'ReplicaSet/web-7d9f');
    assert.equal(nameText('key1" · not encrypted'), '"key1\\" · not encrypted"');
    assert.equal(nameText('Pod\u202e'), '"Pod\ufffd"');
  });
});

describe('shortened', () => {
  it('lets no text change the direction or the lines of its surroundings', () => {
    assert.equal(shortened('a\u202eb\u2066c\nd\u2028e ☸️'), 'a\ufffdb\ufffdc\ufffdd\ufffde ☸️');
  });

  it('keeps what is short', () => {
    assert.equal(shortened('/registry/pods'), '/registry/pods');
    assert.equal(shortened('🙂'.repeat(200)), '🙂'.repeat(200));
  });

  it('cuts what is long, never inside a character', () => {
    assert.equal(shortened('🙂'.repeat(201)), `${'🙂'.repeat(200)}…`);
    assert.equal(shortened('k'.repeat(1 << 20)).length, 201);
  });
});

describe('withoutControls', () => {
  it('keeps a text of any length on one line and in its order', () => {
    const long = 'a'.repeat(500);
    assert.equal(withoutControls(`${long}\rb\u202ec`), `${long}\uFFFDb\uFFFDc`);
  });
});
