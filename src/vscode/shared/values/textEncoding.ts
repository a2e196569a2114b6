import * as vscode from 'vscode';
import { bytesFromText, equalBytes, textFromBytes } from '#core/base/bytes';

/** Returns a text in an encoding of VS Code as UTF-8, and whether encoding it again returns the same bytes. */
export async function fromEncoding(
  bytes: Uint8Array,
  encoding: string,
): Promise<{ readonly content: Uint8Array; readonly isExact: boolean }> {
  const content = bytesFromText(await vscode.workspace.decode(bytes, { encoding }));
  const again = await toEncoding(content, encoding);
  return { content, isExact: again !== undefined && equalBytes(again, bytes) };
}

/** Returns a UTF-8 text in an encoding of VS Code; undefined if it has characters that the encoding lacks. */
export async function toEncoding(content: Uint8Array, encoding: string): Promise<Uint8Array | undefined> {
  const text = textFromBytes(content) ?? '';
  const bytes = await vscode.workspace.encode(text, { encoding });
  // VS Code writes a question mark for each missing character.
  return (await vscode.workspace.decode(bytes, { encoding })) === text ? bytes : undefined;
}
