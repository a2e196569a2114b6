import type { AuditFigure, SavedVerdict } from '#capabilities/encryption/index';
import { storageNameOf } from '#capabilities/health/shared/savedResults';
import { list, oneOf, optional, record, text } from '#core/base/shape';
import { memoryKeys } from '#manifest/ids';
import type { ConnectionConfiguration } from '#report/connectionConfiguration';
import type { Memory } from '../../shared/services';

/** The maximum number of figures to keep. Clusters have about a hundred resources. */
const maxFigures = 500;

/** The maximum number of connections. The one with the oldest audit is dropped first. */
const maxKept = 100;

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
    return Array.isArray(kept) ? kept.filter(entry => Array.isArray(entry) && entry.length === 2) : [];
  }
}

const anyText = text(Infinity);
const anyNumber = (value: unknown) => typeof value === 'number';

/** Checks a stored verdict, which may come from an earlier version of the extension. */
const isVerdict = record({
  level: oneOf('good', 'information', 'warning', 'bad'),
  sentence: anyText,
  summary: anyText,
  at: anyNumber,
  plaintextSecrets: optional(anyNumber),
  configurationDigest: optional(anyText),
  figures: optional(list(isFigure, Infinity)),
});

function isFigure(value: unknown): value is AuditFigure {
  return Array.isArray(value) && value.length === 3 && anyText(value[0]) && anyText(value[1]) && anyNumber(value[2]);
}
