/** On macOS, shortcuts use Cmd instead of Ctrl. */
export const isMac = navigator.userAgent.includes('Macintosh');
