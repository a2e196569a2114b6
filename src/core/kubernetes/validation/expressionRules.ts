/** The rules for fields that contain CEL. They are deferred until the library is loaded, which most objects never need. */
import type { JsonObject } from '../json';
import type { Rule } from './rules';

export type ResultType = 'bool' | 'string' | 'map' | 'list';

/** Where an expression is used. */
export interface ExpressionScope {
  readonly variables: readonly string[];
  readonly result: ResultType | undefined;
  /** The fields of those variables whose fields are known. */
  readonly members?: Readonly<Record<string, readonly string[]>>;
  /** The schema of all variables. */
  readonly schema?: JsonObject;
}

/** Returns a rule that the field is an expression that compiles. Its types and its cost are not checked. */
export function expression(scope: ExpressionScope): Rule {
  return field => {
    if (field.text !== '') {
      field.withCel(({ compileProblem }) => {
        const reason = compileProblem(field.text, scope);
        if (reason) {
          field.refuse('expression', { reason });
        } else if (field.value !== field.stored) {
          field.skip('expression');
        }
      });
    }
  };
}
