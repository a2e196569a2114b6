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

/**
 * Returns a command that saves the output of a command in a new file that only the user can read. It fails if the file
 * exists, because that can be the only copy, and would keep its mode. On Windows, the folder decides who can read the
 * file.
 * @param command As for {@link withBinaryPipes}.
 * @param file A name that needs no quotes.
 */
export function savingToNewFile(command: string, file: string): string {
  const saving = `${command} > ${file}`;
  return usesPowerShell()
    ? withBinaryPipes(`if exist ${file} (echo ${file} already exists.& exit 1) else ${saving}`)
    : `(umask 077; set -C; ${saving})`;
}
