/** The capabilities of this subject, and what `src/vscode/access` uses of their parts. */
export { type AccessButton, type AccessReport, accessCapability, withAuthentication } from './accessCapability';
export {
  addUserCapability,
  deleteRoleCapability,
  deleteUserCapability,
  enableCapability,
  grantCapability,
  grantRoleCapability,
  passwordCapability,
  revokeCapability,
  revokeRoleCapability,
} from './accessChanges';
export { root } from './permissionTexts';
