import type { ConfigurationNode, ConfigurationProblems } from './configurationNode';

/** Reads fields by name and type, and records missing and unknown fields and wrong types. */
export class ConfigurationReader {
  constructor(readonly problems: ConfigurationProblems) {}

  /**
   * Returns the fields of an object, or undefined if the node is not one. Fields other than `known` are recorded as
   * problems.
   */
  object(node: ConfigurationNode, known: readonly string[]): ReadonlyMap<string, ConfigurationNode> | undefined {
    if (node.value.kind !== 'map') {
      this.problems.add('wrongType', node, { expected: 'object' });
      return undefined;
    }
    for (const [name, field] of node.value.fields) {
      if (!known.includes(name)) {
        // The path omits the field's name, which can be any text.
        this.problems.add('unknownField', { ...(field.name ?? field), path: node.path });
      }
    }
    return node.value.fields;
  }

  /** Returns the items of a required list, which must not be empty. */
  items(outer: ConfigurationNode, node: ConfigurationNode | undefined, name: string): readonly ConfigurationNode[] {
    if (node === undefined || node.value.kind === 'null') {
      this.missing(node ?? outer, node ? undefined : name);
      return [];
    }
    if (node.value.kind !== 'list') {
      this.problems.add('wrongType', node, { expected: 'list' });
      return [];
    }
    if (node.value.items.length === 0) {
      this.problems.add('emptyList', node);
    }
    return node.value.items;
  }

  /** Returns a required string, which must not be empty. */
  requiredText(outer: ConfigurationNode, node: ConfigurationNode | undefined, name: string): string | undefined {
    const text = this.text(node);
    if (text === '' || node === undefined || node.value.kind === 'null') {
      this.missing(node ?? outer, node ? undefined : name);
      return undefined;
    }
    return text;
  }

  /** Returns an optional string. */
  text(node: ConfigurationNode | undefined): string | undefined {
    if (node === undefined || node.value.kind === 'null') {
      return undefined;
    }
    if (node.value.kind !== 'text') {
      this.problems.add('wrongType', node, { expected: 'string' });
      return undefined;
    }
    return node.value.text;
  }

  missing(node: ConfigurationNode, name: string | undefined): void {
    const path = [node.path, name].filter(part => part !== undefined && part !== '').join('.');
    // Marks only the start, because the object can span many lines.
    this.problems.add('missingField', { start: node.start, end: node.start, path });
  }
}
