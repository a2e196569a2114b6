/**
 * The rules for fields that contain CEL. They are deferred until the library is loaded, which most objects never need.
 */

import type { ExpressionScope } from './checkedField';
import type { Rule } from './rules';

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
