import type { Document } from 'yaml';
import { maxNesting, ProblemError } from '../base/decodingProblem';
import { readYamlDocuments, YamlNestingError, type YamlOptions } from '../base/yamlDocuments';

interface YamlDocument {
  readonly document: Document.Parsed;
  /** The offset of a second document. Values that Kubernetes stores have none. */
  readonly secondAt?: number;
}

/**
 * Returns the YAML document of a text with its errors; undefined if the text has no tokens.
 *
 * @throws {ProblemError} `tooDeep`, with the offset of the character.
 */
export function readYamlDocument(text: string, options: Omit<YamlOptions, 'maxNesting'>): YamlDocument | undefined {
  try {
    const [document, second] = readYamlDocuments(text, { ...options, maxNesting });
    return document && { document, ...(second && { secondAt: second.range[0] }) };
  } catch (error) {
    throw error instanceof YamlNestingError ? new ProblemError('tooDeep', error.offset) : error;
  }
}
