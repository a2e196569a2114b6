import assert from 'node:assert/strict';
import { DocumentStates } from '#vscode/values/documentStates';
import { type BaseRevision, digestOfText } from '#vscode/values/saving/baseRevision';

const uri = 'etcd://test/key';

function baseRevision(revision: bigint, text: string): BaseRevision {
  const digest = digestOfText(text);
  return { revision, generation: undefined, valueDigest: digest, size: text.length, digest };
}

/** VS Code as it uses a file system: a document that is loaded, edited, compared, reverted and saved. */
class Editor {
  readonly bases = new DocumentStates();
  private text = '';

  open(revision: bigint, text: string): void {
    this.peek(revision, text);
    this.shows(text);
  }

  peek(revision: bigint, text: string): void {
    this.bases.wasRead(uri, baseRevision(revision, text));
  }

  edit(text: string): void {
    this.text = text;
    // The event of the first change comes before the one that says that there are unsaved changes.
    this.bases.documentIsClean(uri, digestOfText(text));
  }

  revert(revision: bigint, text: string): void {
    this.peek(revision, text);
    this.shows(text);
  }

  /** An attempt that reaches the write: the revision it may replace. */
  save(): bigint | undefined {
    this.bases.saveBegins(uri);
    return this.bases.takeOrigin(uri).base?.revision;
  }

  saved(revision: bigint): void {
    this.bases.wasSaved(uri, baseRevision(revision, this.text));
    this.bases.documentIsClean(uri, digestOfText(this.text));
  }

  private shows(text: string): void {
    this.text = text;
    this.bases.documentIsClean(uri, digestOfText(text));
  }
}

describe('DocumentStates', () => {
  let editor: Editor;

  beforeEach(() => {
    editor = new Editor();
    editor.open(5n, 'mine');
  });

  it('expects the revision that was loaded', () => {
    editor.edit('edited');
    assert.equal(editor.save(), 5n);
  });

  it('does not know documents that were never read', () => {
    const bases = new DocumentStates();
    bases.saveBegins(uri);
    assert.equal(bases.takeOrigin(uri).base?.revision, undefined);
  });

  it('does not take a comparison for loading', () => {
    editor.edit('edited');
    editor.peek(9n, 'them');
    assert.equal(editor.save(), 5n);
  });

  it('takes a revert for loading', () => {
    editor.edit('edited');
    editor.peek(9n, 'theirs');
    editor.revert(9n, 'theirs');
    editor.edit('edited again');
    assert.equal(editor.save(), 9n);
  });

  it('keeps the base of a text that is undone, whatever was looked at meanwhile', () => {
    editor.edit('edited');
    for (const revision of [6n, 7n, 8n, 9n, 10n]) {
      editor.peek(revision, `theirs ${revision}`);
    }
    editor.edit('mine');
    editor.edit('edited');
    assert.equal(editor.save(), 5n);
  });

  it('does not take a reload for done that VS Code dropped because the user typed', () => {
    editor.peek(9n, 'them');
    editor.edit('edited');
    assert.equal(editor.save(), 5n);
  });

  it('goes on from what was saved', () => {
    editor.edit('edited');
    assert.equal(editor.save(), 5n);
    editor.saved(6n);
    editor.edit('edited again');
    assert.equal(editor.save(), 6n);
  });

  it('keeps what was saved as the base of an earlier text that is typed or undone', () => {
    editor.edit('edited');
    editor.save();
    editor.saved(6n);
    editor.edit('mine');
    assert.equal(editor.save(), 6n);
    editor.saved(7n);
    editor.edit('edited');
    assert.equal(editor.save(), 7n);
  });

  it('keeps what was loaded again as the base of the text before it', () => {
    editor.revert(9n, 'theirs');
    editor.edit('mine');
    assert.equal(editor.save(), 9n);
  });

  it('follows texts that are read in a row and shown one after the other', () => {
    editor.peek(9n, 'theirs');
    editor.peek(10n, 'theirs again');
    editor.revert(9n, 'theirs');
    editor.revert(10n, 'theirs again');
    editor.edit('edited');
    assert.equal(editor.save(), 10n);
  });

  describe('a save that is overtaken by a later text', () => {
    const mine = digestOfText('mine');

    it('has the earlier one for its base, once', () => {
      editor.bases.saveBegins(uri);
      editor.revert(9n, 'them');
      const origin = editor.bases.takeOvertaken(uri, mine);
      assert.deepEqual([origin?.base?.digest, origin?.base?.revision], [mine, 5n]);
      assert.equal(editor.bases.takeOvertaken(uri, mine), undefined);
      editor.edit('edited');
      assert.equal(editor.save(), 9n);
    });

    it('is none of another text', () => {
      editor.bases.saveBegins(uri);
      editor.revert(9n, 'them');
      assert.equal(editor.bases.takeOvertaken(uri, digestOfText('of another extension')), undefined);
    });

    it('is none where nothing was being saved, or the save has ended', () => {
      editor.revert(9n, 'them');
      assert.equal(editor.bases.takeOvertaken(uri, mine), undefined);
      editor.edit('edited');
      editor.save();
      editor.saved(10n);
      editor.revert(11n, 'others');
      assert.equal(editor.bases.takeOvertaken(uri, digestOfText('edited')), undefined);
    });
  });

  it('answers the stats that can be those of a save', () => {
    assert.equal(editor.bases.takeStatOfSave(uri), false);
    editor.bases.saveBegins(uri);
    const answers = Array.from({ length: 4 }, () => editor.bases.takeStatOfSave(uri));
    assert.deepEqual(answers, [true, true, true, false]);
    editor.bases.saveBegins(uri);
    editor.bases.takeOrigin(uri);
    assert.equal(editor.bases.takeStatOfSave(uri), false);
  });

  it('tells when another base revision shows, and only then', () => {
    const changes: string[] = [];
    editor.bases.onDidChange(changed => changes.push(changed));
    editor.edit('edited');
    editor.edit('mine');
    assert.deepEqual(changes, []);
    editor.revert(9n, 'theirs');
    assert.deepEqual(changes, [uri]);
    assert.equal(editor.bases.shownBy(uri)?.revision, 9n);
  });

  it('keeps external change of a key until the document shows that revision', () => {
    const { bases } = editor;
    const externalChange = { kind: 'changed', revision: 11n, isRestored: false } as const;
    bases.setExternalChange(uri, externalChange);
    // Read before the latest change.
    editor.revert(10n, 'us');
    assert.equal(bases.detectExternalChange(uri), externalChange);
    editor.revert(11n, 'them all');
    assert.equal(bases.detectExternalChange(uri), undefined);
  });

  it('forgets the documents used least, and does not guess about them', () => {
    for (let index = 0; index < 1000; index++) {
      editor.bases.wasRead(`etcd://test/${index}`, baseRevision(1n, ''));
    }
    assert.equal(editor.bases.baseOf(uri), undefined);
    assert.equal(editor.save(), undefined);
  });
});

describe('digestOfText', () => {
  it('is that of the text as an editor shows it', () => {
    assert.equal(digestOfText('\ufeffa\r\nb\rc\n'), digestOfText('a\nb\nc\n'));
    assert.notEqual(digestOfText('a\n\nb'), digestOfText('a\nb'));
    assert.notEqual(digestOfText('a'), digestOfText('a\n'));
  });
});
