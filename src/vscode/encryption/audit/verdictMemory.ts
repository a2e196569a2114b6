import type { SavedVerdict } from '../../../capabilities/encryption';
import { storageNameOf } from '../../../capabilities/health/overview/savedResults';
import { memoryKeys } from '../../../manifest/ids';
import type { ConnectionConfiguration } from '../../../report/connectionConfiguration';
import type { Level } from '../../../report/verdict';
import type { Memory } from '../../shared/services';

/** The maximum number of figures to keep. Clusters have about a hundred resources. */
const maxFigures = 500;

/** The maximum number of connections. The one with the oldest audit is dropped first. */
const maxKept = 100;
const levels: readonly string[] = ['good', 'information', 'warning', 'bad'] satisfies readonly Level[];

/** Stores the last verdict of each connection for later windows. A connection whose endpoints have changed has none. */
export class VerdictMemory {
  constructor(private readonly memory: Memory) {}

  get(connection: ConnectionConfiguration): SavedVerdict | undefined {
    const kept = this.all().find(([name]) => name === storageNameOf(connection))?.[1];
    return isVerdict(kept) ? kept : undefined;
  }

  async keep(
    connection: ConnectionConfiguration,
    { level, sentence, summary, at, plaintextSecrets, figures, configurationDigest }: SavedVerdict,
  ): Promise<void> {
    const name = storageNameOf(connection);
    const others = this.all().filter(([other]) => other !== name);
    const verdict = {
      level,
      sentence,
      summary,
      at,
      plaintextSecrets,
      ...(figures && { figures: figures.slice(0, maxFigures) }),
      ...(configurationDigest !== undefined && { configurationDigest }),
    };
    await this.memory.update(memoryKeys.encryptionVerdicts, [[name, verdict], ...others].slice(0, maxKept));
  }

  private all(): readonly (readonly [unknown, unknown])[] {
    const kept = this.memory.get<unknown>(memoryKeys.encryptionVerdicts);
    return Array.isArray(kept)
      ? kept.filter((entry): entry is [unknown, unknown] => Array.isArray(entry) && entry.length === 2)
      : [];
  }
}

/** Checks a stored verdict, which may come from an earlier version of the extension. */
function isVerdict(value: unknown): value is SavedVerdict {
  const { level, sentence, summary, at, plaintextSecrets, figures, configurationDigest } = (value ?? {}) as Partial<
    Record<keyof SavedVerdict, unknown>
  >;
  return (
    typeof level === 'string' &&
    levels.includes(level) &&
    typeof sentence === 'string' &&
    typeof summary === 'string' &&
    typeof at === 'number' &&
    (plaintextSecrets === undefined || typeof plaintextSecrets === 'number') &&
    (configurationDigest === undefined || typeof configurationDigest === 'string') &&
    (figures === undefined || (Array.isArray(figures) && figures.every(isFigure)))
  );
}

function isFigure(value: unknown): boolean {
  return (
    Array.isArray(value) &&
    value.length === 3 &&
    typeof value[0] === 'string' &&
    typeof value[1] === 'string' &&
    typeof value[2] === 'number'
  );
}
