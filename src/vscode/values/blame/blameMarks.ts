/** Draws blame: the text at the end of the current line, and the column in front of all lines. */
import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { type FieldWrite, fieldWrites, lineText } from '#capabilities/history/shared/blameTexts';
import type { KeyStates } from '#capabilities/history/shared/keyStates';
import { DisposableOwner } from '#core/base/disposable';
import { yieldIfDue } from '#core/base/eventLoop';
import { keyScheme } from '#manifest/ids';
import { durationText } from '#report/messageText';
import { showInformationMessage } from '../../shared/dialogs/dialogs';
import type { Log } from '../../shared/log';
import { showsBlame } from '../../shared/settings';
import { onDidCloseEditors } from '../openDocuments';
import { type BlamedDocuments, type BlamedLine, blameLine, type ParsedFields } from './blamedDocuments';

/** Milliseconds without a keystroke before a text is parsed again. */
const typingPause = 300;
const maxLines = 5000;
/** The widths of a writer's name and of the whole column, in characters. */
const maxName = 17;
const columnWidth = 24;

/** The color of the bar beside a line, by the maximum age in milliseconds. */
const ages = [
  [3_600_000, 'charts.orange'],
  [86_400_000, 'charts.yellow'],
  [7 * 86_400_000, 'charts.blue'],
] as const;

const quiet = new vscode.ThemeColor('editorCodeLens.foreground');

export class BlameMarks extends DisposableOwner {
  private readonly ends = this.disposables.add(
    vscode.window.createTextEditorDecorationType({ after: { color: quiet, margin: '0 0 0 3ch' } }),
  );
  private readonly column = this.disposables.add(
    vscode.window.createTextEditorDecorationType({
      before: { color: quiet, width: `${columnWidth}ch`, height: '100%', margin: '0 1ch 0 0' },
    }),
  );
  /** The URIs of the documents in which all lines are marked. */
  private readonly whole = new Set<string>();
  /** The token of the latest render of each editor. An earlier render stops when its token is replaced. */
  private readonly drawings = { ends: new WeakMap<object, object>(), column: new WeakMap<object, object>() };
  private typing: NodeJS.Timeout | undefined;

  constructor(
    private readonly documents: BlamedDocuments,
    private readonly log: Log,
  ) {
    super();
    this.disposables.addAll(
      vscode.window.onDidChangeVisibleTextEditors(() => this.redraw()),
      vscode.window.onDidChangeTextEditorSelection(({ textEditor }) => {
        if (!this.typing && textEditor.document.uri.scheme === keyScheme) {
          this.draw(textEditor, 'ends');
        }
      }),
      vscode.workspace.onDidChangeTextDocument(({ document, contentChanges }) => {
        if (document.uri.scheme === keyScheme && contentChanges.length > 0) {
          this.pause(document);
        }
      }),
      onDidCloseEditors(uri => this.whole.delete(uri.toString())),
      { dispose: () => clearTimeout(this.typing) },
    );
    this.redraw();
  }

  isWhole({ uri }: vscode.TextDocument): boolean {
    return this.whole.has(uri.toString());
  }

  /** Switches between marking all lines of a document and marking only the current line. */
  async toggle(document: vscode.TextDocument): Promise<void> {
    if (!this.whole.delete(document.uri.toString())) {
      const [found, fields] = await Promise.all([
        this.documents.lastWrite(document.uri),
        this.documents.fields(document),
      ]);
      if (!fields?.lines.size || found?.states[0]?.fields === undefined) {
        void showInformationMessage(
          found
            ? l10n.t(
                'Blame requires a Kubernetes object or JSON of up to 256 KiB, without syntax errors. History lists the writes of any key.',
              )
            : l10n.t('The history of this key cannot be read now.'),
        );
        return;
      }
      this.whole.add(document.uri.toString());
    }
    this.redraw();
  }

  redraw(): void {
    for (const editor of vscode.window.visibleTextEditors.filter(({ document }) => document.uri.scheme === keyScheme)) {
      this.draw(editor, 'ends');
      this.draw(editor, 'column');
    }
  }

  private pause(document: vscode.TextDocument): void {
    for (const editor of vscode.window.visibleTextEditors.filter(each => each.document === document)) {
      this.drawings.ends.delete(editor);
      this.drawings.column.delete(editor);
      editor.setDecorations(this.ends, []);
    }
    clearTimeout(this.typing);
    this.typing = setTimeout(() => {
      this.typing = undefined;
      this.redraw();
    }, typingPause);
  }

  private draw(editor: vscode.TextEditor, kind: 'ends' | 'column'): void {
    const { document, selection } = editor;
    const { documents } = this;
    const drawing = {};
    this.drawings[kind].set(editor, drawing);
    const isLatest = () => this.drawings[kind].get(editor) === drawing;
    const { line } = selection.active;
    // The first line is not marked, because it has the code lens. So opening a document parses nothing and reads no
    // history.
    const isShown = kind === 'column' ? this.isWhole(document) : showsBlame() && selection.isEmpty && line > 0;
    const show = async (found: KeyStates | undefined, fields: ParsedFields | undefined) => {
      const findMarks = async () => {
        if (!found || !fields || !isLatest()) {
          return [];
        }
        return kind === 'column' ? buildColumn(document, found, fields) : findEnd(document, found, fields, line);
      };
      const marks = await findMarks();
      if (isLatest()) {
        editor.setDecorations(this[kind], marks);
      }
    };
    const run = async () => {
      const fields = isShown ? await documents.fields(document) : undefined;
      if (fields && !documents.hasHistory(document.uri)) {
        // The last write is shown first, because the whole history takes seconds over a slow connection.
        await show(await documents.lastWrite(document.uri), fields);
      }
      await show(fields && (await documents.history(document.uri)), fields);
    };
    run().catch(error => this.log.error('Showing blame', error));
  }
}

async function findEnd(
  document: vscode.TextDocument,
  found: KeyStates,
  fields: ParsedFields,
  line: number,
): Promise<vscode.DecorationOptions[]> {
  const blamed = blameLine(found, fields, line);
  const text = blamed && endText(blamed);
  if (text === undefined || line >= document.lineCount) {
    return [];
  }
  const { end } = document.lineAt(line).range;
  return [{ range: new vscode.Range(end, end), renderOptions: { after: { contentText: unbroken(text) } } }];
}

function endText({ timeline, isSaved }: BlamedLine): string | undefined {
  const [write, former] = timeline ? fieldWrites(timeline) : [];
  if (!isSaved || !write) {
    return write?.value === undefined ? l10n.t('not saved') : l10n.t('not saved · stored: {0}', write.value);
  }
  // An object or a list has no manager, so it is marked only if it has changed.
  return timeline?.isLeaf || former ? lineText(write, former) : undefined;
}

/** Every line has a cell, so that the text stays aligned. */
async function buildColumn(
  document: vscode.TextDocument,
  found: KeyStates,
  fields: ParsedFields,
): Promise<vscode.DecorationOptions[]> {
  const cells: vscode.DecorationOptions[] = [];
  for (let line = 0; line < Math.min(document.lineCount, maxLines); line++) {
    await yieldIfDue();
    const { timeline, isSaved = true } = blameLine(found, fields, line) ?? {};
    const [write] = isSaved && timeline?.isLeaf ? fieldWrites(timeline) : [];
    // A write that is only known as "or earlier" gets no color, because it can have any age.
    const age = write?.isExact && write.time ? Date.now() - write.time.from : Number.POSITIVE_INFINITY;
    const [, color = 'editorIndentGuide.background1'] = ages.find(([max]) => age <= max) ?? [];
    const placeholder = isSaved ? ' ' : l10n.t('not saved');
    const before = {
      contentText: unbroken(write ? cellText(write) : placeholder),
      border: 'solid; border-width: 0 3px 0 0',
      borderColor: new vscode.ThemeColor(color),
    };
    cells.push({ range: new vscode.Range(line, 0, line, 0), renderOptions: { before } });
  }
  return cells;
}

function cellText({ writers, isLikely, isExact, time }: FieldWrite): string {
  const names = writers.join(' + ').replaceAll('kubectl-client-side-apply', 'kubectl apply');
  const room = maxName - Number(isLikely);
  const name = `${names.length > room ? `${names.slice(0, room - 1)}…` : names}${isLikely ? '?' : ''}`;
  const age = time ? `${isExact ? '' : '≥'}${durationText(Date.now() - time.to, 'narrow')}` : '';
  return name.padEnd(maxName) + age.padStart(columnWidth - maxName - 1);
}

/** Replaces spaces with non-breaking ones. VS Code puts the text into CSS, where spaces would collapse. */
function unbroken(text: string): string {
  return text.replaceAll(/\s/g, '\u00a0');
}
