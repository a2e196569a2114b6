/** Adapts printed commands to the shell of this machine. Commands for a node are always for a POSIX shell. */

/**
 * Returns true on Windows, except in Git Bash and Cygwin. Commands must then work in Windows PowerShell 5.1, which
 * every Windows has.
 */
export function usesPowerShell(): boolean {
  return process.platform === 'win32' && !process.env.SHELL;
}

/**
 * Returns a command whose `|` and `>` pass bytes on unchanged. PowerShell before 7.4 converts them as text
 * (about_Redirection), so cmd runs the command there.
 * @param command Without double quotes and `%`. Single quotes reach its programs, because cmd does not remove them.
 */
export function withBinaryPipes(command: string): string {
  return usesPowerShell() ? `cmd /c "${command.replaceAll('$', '`$')}"` : command;
}
