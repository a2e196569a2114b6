/** Finds the encryption keys in the files in which people have them. */
import { type Document, isMap, type Scalar, visit, type YAMLMap } from 'yaml';
import { EtcdscopeError } from '../base/errors';
import { ConfigurationError, isConfigurationError } from './configurationError';
import { configurationDigest, type EncryptionConfiguration, isLocalProvider } from './encryptionConfiguration';
import { NodeReader, rangeOf } from './internal/configuration/configurationNode';
import { ConfigurationText } from './internal/configuration/configurationText';
import { readEntries } from './internal/configuration/readEntries';
import { isMachineConfiguration, readTalosKeys } from './internal/configuration/talosKeys';

export interface FoundConfiguration {
  readonly configuration: EncryptionConfiguration;
  /** True if an API server could not load the file itself. Such a file usually has other credentials too. */
  readonly isNested: boolean;
}

interface Finding {
  readonly configuration: EncryptionConfiguration;
  readonly line: number;
}

/** Levels of documents inside strings, such as a machine configuration in the base64 of a Secret. */
const maxDepth = 3;
/** Configurations and strings with documents. The output of talosctl has two of each for every node. */
const maxPlaces = 64;
/** In all documents and strings together, because each string has its own limit of tokens. */
const maxScalars = 20_000;

const configurationKind = /^EncryptionConfig(?:uration)?$/i;
/** Only strings with these words are parsed, because others can be large manifests or scripts. */
const keyWords =
  /(?:kind[\\"']{0,8}: ?[\\"']{0,8}(?:KubeEtcd)?EncryptionConfig|(?:secretbox|aescbc)EncryptionSecret[\\"']{0,8}:)/i;

/**
 * Returns the EncryptionConfiguration that a text is or contains: below any field, in any of its documents, in a string
 * or in base64, or as the keys of Talos.
 *
 * @throws EtcdscopeError `encryption.noConfiguration` if there is none, or if there are several that differ;
 * ConfigurationError, as `parseEncryptionConfiguration`.
 */
export function extractEncryptionConfiguration(text: string): FoundConfiguration {
  try {
    return findInText(text);
  } catch (error) {
    const isOfSops = error instanceof EtcdscopeError && text.includes('ENC[AES256_GCM,');
    throw isOfSops ? new EtcdscopeError('encryption.noConfiguration', { reason: 'sops' }) : error;
  }
}

function findInText(text: string): FoundConfiguration {
  const parsed = new ConfigurationText(text);
  const root = parsed.documents[0]?.contents;
  // An API server loads the first document, so a different configuration after it does not count.
  if (!isMap(root) || !hasConfigurationKind(root)) {
    const search = new Search();
    const [first, ...others] = search.findIn(parsed, 0);
    const different = first && others.find(({ configuration }) => !isSame(configuration, first.configuration));
    if (first && different) {
      // The first key decides how a value is written, so neither can be chosen.
      const lines = { line: first.line, otherLine: different.line };
      throw new EtcdscopeError('encryption.noConfiguration', { reason: 'several', ...lines });
    }
    if (first) {
      return { configuration: first.configuration, isNested: true };
    }
    // With `resources`, the file is probably a configuration with a wrong kind.
    if (!isMap(root) || !root.has('resources')) {
      const reason = search.hasMachineConfiguration ? 'talosWithoutKeys' : 'notInDocument';
      throw new EtcdscopeError('encryption.noConfiguration', { reason });
    }
  }
  return { configuration: readEntries(parsed.readFirst(), parsed.problems), isNested: false };
}

class Search {
  hasMachineConfiguration = false;
  private places = 0;
  private scalars = 0;

  findIn(parsed: ConfigurationText, depth: number): readonly Finding[] {
    return parsed.documents.flatMap(document => this.findInDocument(parsed, document, depth));
  }

  private findInDocument(parsed: ConfigurationText, document: Document.Parsed, depth: number): readonly Finding[] {
    // What is found in a broken document can lack keys.
    parsed.checkSyntax(document);
    const { problems } = parsed;
    const findings: Finding[] = [];
    const positionOf = (node: unknown) => problems.lines.linePos(rangeOf(node)?.start ?? 0);
    const countPlace = (): void => {
      if (++this.places > maxPlaces) {
        problems.fail('tooLarge', { start: 0, end: 0 });
      }
    };
    let reader: NodeReader | undefined;
    const nodes = (): NodeReader => {
      countPlace();
      reader ??= new NodeReader(document, problems);
      return reader;
    };
    visit(document, {
      Map: (_, map) => {
        this.hasMachineConfiguration ||= isMachineConfiguration(map);
        // A patch or a schema can name the kind without being a configuration.
        const configuration =
          hasConfigurationKind(map) && map.has('resources')
            ? readEntries(nodes().readWhole(map), problems)
            : readTalosKeys(map, nodes, problems);
        if (configuration) {
          findings.push({ configuration, line: positionOf(map).line });
        }
      },
      Scalar: (_, scalar) => {
        if (++this.scalars > maxScalars) {
          problems.fail('tooLarge', { start: 0, end: 0 });
        }
        const text = depth < maxDepth ? findTextWithKeys(scalar) : undefined;
        if (text !== undefined) {
          countPlace();
          findings.push(...this.findInString(text, depth + 1, positionOf(scalar)));
        }
      },
    });
    return findings;
  }

  /** Positions inside a string are not those of the file, so findings and problems get the position of the string. */
  private findInString(
    text: string,
    depth: number,
    { line, col: column }: { readonly line: number; readonly col: number },
  ): readonly Finding[] {
    try {
      return this.findIn(new ConfigurationText(text), depth).map(finding => ({ ...finding, line }));
    } catch (error) {
      if (!isConfigurationError(error)) {
        throw error;
      }
      const position = { line, column, endLine: line, endColumn: column };
      throw new ConfigurationError(error.problems.map(problem => ({ ...problem, ...position })));
    }
  }
}

function hasConfigurationKind(map: YAMLMap): boolean {
  const kind = map.get('kind');
  return typeof kind === 'string' && configurationKind.test(kind);
}

function findTextWithKeys({ source = '' }: Scalar): string | undefined {
  const text = /^[A-Za-z\d+/=\s]+$/.test(source) ? Buffer.from(source, 'base64').toString() : source;
  return keyWords.test(text) ? text : undefined;
}

function isSame(one: EncryptionConfiguration, other: EncryptionConfiguration): boolean {
  return configurationDigest(one) === configurationDigest(other) && joinSecrets(one).equals(joinSecrets(other));
}

function joinSecrets({ entries }: EncryptionConfiguration): Buffer {
  const keys = entries.flatMap(({ providers }) => providers.filter(isLocalProvider).flatMap(({ keys }) => keys));
  return Buffer.concat(keys.map(key => key.secret()));
}
