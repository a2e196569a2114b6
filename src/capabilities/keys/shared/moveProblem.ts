import * as l10n from '@vscode/l10n';
import { concatBytes, equalBytes, startsWithBytes } from '#core/base/bytes';
import { prefixRange } from '#core/base/keyRange';
import type { KeyspaceReader } from '#core/keyspace/keyspaceReader';
import type { MoveRequest } from '#core/writes/changeJournal';
import { findRenameObstacle } from '#core/writes/moveKeys';
import { quoted } from '#report/keyInput';
import { nameCommand } from '#report/nameCommand';

export interface MoveProblem {
  readonly sentence: string;
  /** False for a remark that does not prevent the move. */
  readonly isError: boolean;
}

/** Checks a new name by the first key that would get it. @throws EtcdscopeError whatever reading throws. */
export async function findMoveProblem(reader: KeyspaceReader, request: MoveRequest): Promise<MoveProblem | undefined> {
  const { from, to, isPrefix } = request;
  if (equalBytes(from, to)) {
    return undefined;
  }
  if (isPrefix && startsWithBytes(to, from)) {
    return nameError(l10n.t('A prefix cannot be moved into itself.'));
  }
  const [source, destination] = await reader.ranges([
    isPrefix ? { ...prefixRange(from), limit: 1 } : { key: from },
    isPrefix ? { ...prefixRange(to), countOnly: true } : { key: to, countOnly: true },
  ]);
  const [first] = source?.keyValues ?? [];
  const taken = destination?.count ?? 0;
  if (!isPrefix && taken > 0) {
    return nameError(l10n.t('{0} already exists.', quoted(to)));
  }
  switch (first && findRenameObstacle(first, concatBytes(to, first.key.subarray(from.length)), reader.etcdPrefixes)) {
    case 'unnamed':
      return nameError(l10n.t('A key has at least one byte.'));
    case 'encrypted':
      return nameError(l10n.t('This value can only be decrypted under its own name.'));
    case 'kubernetes':
      return nameError(
        l10n.t(
          'An API server could not use this key, because the object contains its old name. Run {0} instead.',
          nameCommand('manifests'),
        ),
      );
    case undefined:
      return taken === 0
        ? undefined
        : {
            sentence: l10n.t('Keys with this prefix already exist. None of them is overwritten.'),
            isError: false,
          };
  }
}

function nameError(sentence: string): MoveProblem {
  return { sentence, isError: true };
}
