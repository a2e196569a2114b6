/** How PowerShell and Notepad can write a text, each with a byte order mark. */
export const encodingsOfWindows = {
  'UTF-8': (text: string) => Buffer.from(`\ufeff${text}`),
  'UTF-16 LE': (text: string) => Buffer.from(`\ufeff${text}`, 'utf16le'),
  'UTF-16 BE': (text: string) => Buffer.from(`\ufeff${text}`, 'utf16le').swap16(),
} as const;
