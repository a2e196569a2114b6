/** Finds errors that certainly prevent an expression from compiling in the API server. */

import { type ASTNode, ParseError } from '@marcbachmann/cel-js';
import type { JsonObject } from '../../../../formats/json';
import type { RefusalFacts } from '../../../refusal';
import type { ExpressionScope } from '../checkedField';
import { innerSchema, resourceFields } from '../customResource';
import { environment, propertyOf, rewritten } from './celEnvironment';

/** Types, and the namespaces of functions. */
const predefined = new Set(
  'bool bytes double dyn int list map null_type optional_type string type uint base64 cel format google ip jsonpatch kubernetes lists math net optional regex sets strings'.split(
    ' ',
  ),
);

/** Macros whose first arguments declare variables. */
const declaring = /^(?:all|exists|exists_one|existsOne|map|filter|bind|optMap|optFlatMap|sortBy|transform\w+)$/;

/**
 * Removes the syntax that the library cannot parse: message literals, optional entries, quoted fields, and a leading
 * dot.
 */
function simplified(code: string): string {
  return code
    .replaceAll(/(?<![\w.])(?!in\b)[A-Za-z_][\w.]*\s*\{/g, '{')
    .replaceAll(/([[{,]\s*)\?/g, '$1')
    .replaceAll(/`[^`]*`/g, 'quoted__')
    .replaceAll(/(?<=[-+*/%<>=!&|(,:[]\s*)\.(?=\w)/g, '');
}

function childrenOf(node: ASTNode): ASTNode[] {
  if (node.op === 'value') {
    return [];
  }
  // A key that is a plain name is skipped, because it can be the field of a message and not a variable.
  const parts: unknown[] =
    node.op === 'map'
      ? node.args.flatMap(([key, value]) => (key.op === 'id' ? [value] : [key, value]))
      : [node.args].flat(2);
  return parts.filter((part): part is ASTNode => typeof part === 'object');
}

const nodesOf = (node: ASTNode): ASTNode[] => [node, ...childrenOf(node).flatMap(nodesOf)];

/**
 * Returns the schema of a chain of fields from a variable; undefined if it is unknown, and null if a field does not
 * exist.
 */
function schemaAt(node: ASTNode, root: JsonObject, declared: ReadonlySet<string>): JsonObject | undefined | null {
  if (node.op === 'id') {
    return (node.args === 'self' || node.args === 'oldSelf') && !declared.has(node.args) ? root : undefined;
  }
  if (node.op !== '.' && node.op !== '.?') {
    return undefined;
  }
  const outer = schemaAt(node.args[0], root, declared);
  const name = node.args[1];
  if (outer?.type !== 'object' || resourceFields.includes(name) || name === 'quoted__') {
    return undefined;
  }
  return innerSchema(outer, propertyOf(name)) ?? (outer.additionalProperties ? undefined : null);
}

function hasUnknownName(root: ASTNode, { variables, members = {}, schema }: ExpressionScope): boolean {
  const nodes = nodesOf(root);
  const declared = new Set(
    nodes
      .flatMap(node =>
        node.op === 'rcall' && declaring.test(node.args[0]) ? node.args[2].slice(0, -1).slice(0, 2) : [],
      )
      .flatMap(node => (node.op === 'id' ? node.args : [])),
  );
  const known = new Map(Object.entries(members).filter(([name]) => !declared.has(name)));
  return nodes.some(node => {
    if (node.op === 'id') {
      return !variables.includes(node.args) && !declared.has(node.args) && !predefined.has(node.args);
    }
    const isMissing =
      node.op === '.' && node.args[0].op === 'id' && known.get(node.args[0].args)?.includes(node.args[1]) === false;
    return isMissing || (schema !== undefined && schemaAt(node, schema, declared) === null);
  });
}

export function compileProblem(text: string, scope: ExpressionScope): RefusalFacts['expression']['reason'] | undefined {
  try {
    const parsed = environment.parse(rewritten(text, simplified));
    if (hasUnknownName(parsed.ast, scope)) {
      return 'unknownName';
    }
    const type = /^(?:bool|string|int|double|list|map)\b/.exec(parsed.check().type ?? '')?.[0];
    return type && scope.result && type !== scope.result ? 'resultType' : undefined;
  } catch (error) {
    // Other errors are ignored, because the limits of the library are lower than those of the API server.
    return error instanceof ParseError && /^(?:unexpected|unterminated|expected)/.test(error.code)
      ? 'syntax'
      : undefined;
  }
}
