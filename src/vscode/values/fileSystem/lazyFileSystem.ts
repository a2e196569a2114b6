import * as vscode from 'vscode';
import type { Disposable } from '#core/base/disposable';

/** The file system that handles VS Code's calls. {@link LazyFileSystem} reports its changes. */
export type LoadedFileSystem = Omit<Required<vscode.FileSystemProvider>, 'onDidChangeFile' | 'watch'>;

/**
 * The file system provider that is registered on activation. It loads the actual file system when VS Code first uses
 * it.
 */
export class LazyFileSystem implements vscode.FileSystemProvider, Disposable {
  private readonly changes = new vscode.EventEmitter<vscode.FileChangeEvent[]>();

  readonly onDidChangeFile = this.changes.event;

  constructor(private readonly load: () => Promise<LoadedFileSystem>) {}

  dispose(): void {
    this.changes.dispose();
  }

  fireChanges(changes: vscode.FileChangeEvent[]): void {
    this.changes.fire(changes);
  }

  /**
   * Does nothing: VS Code is notified of changes to all open documents, regardless of what it watches, see
   * visibleKeys.ts.
   */
  watch(): Disposable {
    return { dispose: () => undefined };
  }

  async stat(uri: vscode.Uri): Promise<vscode.FileStat> {
    return (await this.load()).stat(uri);
  }

  async readFile(uri: vscode.Uri): Promise<Uint8Array> {
    return (await this.load()).readFile(uri);
  }

  async writeFile(
    uri: vscode.Uri,
    content: Uint8Array,
    options: { readonly create: boolean; readonly overwrite: boolean },
  ): Promise<void> {
    await (await this.load()).writeFile(uri, content, options);
  }

  async delete(uri: vscode.Uri, options: { readonly recursive: boolean }): Promise<void> {
    await (await this.load()).delete(uri, options);
  }

  async readDirectory(uri: vscode.Uri): Promise<[string, vscode.FileType][]> {
    return (await this.load()).readDirectory(uri);
  }

  async rename(from: vscode.Uri, to: vscode.Uri, options: { readonly overwrite: boolean }): Promise<void> {
    await (await this.load()).rename(from, to, options);
  }

  /** Without this method, VS Code would copy a key itself, and write the text of its document, such as a hex dump. */
  async copy(from: vscode.Uri, to: vscode.Uri, options: { readonly overwrite: boolean }): Promise<void> {
    await (await this.load()).copy(from, to, options);
  }

  async createDirectory(uri: vscode.Uri): Promise<void> {
    await (await this.load()).createDirectory(uri);
  }
}
