/** Parses YAML and JSON with the syntax that an API server accepts, which is that of go-yaml v2 and of Go's JSON. */
import type { Document } from 'yaml';
import { readYamlDocuments, YamlNestingError } from '../../../base/yamlDocuments';
import { tryParseJson } from '../../../formats/json';
import { type ConfigurationNode, ConfigurationProblems, maxNesting, NodeReader } from './configurationNode';

/** A machine configuration of Talos can contain whole manifests. */
export const maxConfigurationCharacters = 1024 * 1024;
/** YAML tokens. A key takes about 15, and a machine configuration of Talos with its comments 3,000. */
const maxTokens = 30_000;

/** Control characters, and the replacement for bytes that are not UTF-8 (go-yaml/yaml v2, readerc.go). */
const refusedCharacter = /[^\t\n\r\x20-\x7e\x85\xa0-\ufffc]/;

export class ConfigurationText {
  readonly problems = new ConfigurationProblems();
  /** At least one. */
  readonly documents: readonly Document.Parsed[];
  private firstLeadingTab: number | undefined;

  /** @throws {ConfigurationError} if the text is too large, or nested too deep. */
  constructor(private readonly text: string) {
    if (text.length > maxConfigurationCharacters) {
      this.problems.fail('tooLarge', { start: 0, end: 0 });
    }
    try {
      this.documents = readYamlDocuments(text, {
        // `NodeReader` decides the types, because go-yaml differs from all schemas of this parser.
        schema: 'failsafe',
        resolveKnownTags: false,
        merge: false,
        maxNesting,
        maxTokens,
        isForGoYaml: true,
        onNewLine: this.problems.lines.addNewLine,
        onLeadingTab: offset => {
          this.firstLeadingTab ??= offset;
        },
      });
    } catch (error) {
      if (error instanceof YamlNestingError) {
        this.problems.fail('syntax', { start: error.offset, end: error.offset });
      }
      if (error instanceof RangeError) {
        this.problems.fail('tooLarge', { start: 0, end: 0 });
      }
      throw error;
    }
  }

  /** @throws {ConfigurationError} if a document is not valid YAML. */
  checkSyntax({ errors }: Document.Parsed): void {
    for (const { pos } of errors) {
      this.problems.add('syntax', { start: pos[0], end: pos[1], path: '' });
    }
    this.problems.throwIfAny();
  }

  /**
   * Returns what an API server reads: the first document, whatever follows it.
   * @throws {ConfigurationError} if the API server cannot parse it.
   */
  readFirst(): ConfigurationNode {
    const [document] = this.documents as [Document.Parsed];
    // k8s.io/apimachinery, pkg/util/yaml/decoder.go: IsJSONBuffer.
    const isJson = this.text.trimStart().startsWith('{');
    if (!isJson) {
      this.checkGoYaml(document);
    }
    this.checkSyntax(document);
    if (isJson && tryParseJson(this.text) === undefined) {
      const start = this.text.indexOf('{');
      this.problems.fail('notJson', { start, end: start + 1 });
    }
    return new NodeReader(document, this.problems, isJson).readWhole(document.contents);
  }

  /** Refuses what is valid for this parser, but not for go-yaml. */
  private checkGoYaml({ range: [, , end], directives }: Document.Parsed): void {
    const character = this.text.slice(0, end).search(refusedCharacter);
    if (character >= 0) {
      this.problems.fail('badCharacter', { start: character, end: character + 1 });
    }
    if (this.firstLeadingTab !== undefined && this.firstLeadingTab < end) {
      this.problems.fail('leadingTab', { start: this.firstLeadingTab, end: this.firstLeadingTab + 1 });
    }
    if (directives.yaml.explicit && directives.yaml.version !== '1.1') {
      const start = this.text.indexOf('%YAML');
      this.problems.fail('yamlVersion', { start, end: start + '%YAML'.length });
    }
  }
}
