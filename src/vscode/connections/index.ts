/** What `register.ts` loads on first use. */
export {
  addConnection,
  connect,
  disconnect,
  editConnection,
  openSettings,
  removeConnection,
} from './connectionCommands';
export { setEncryptionConfiguration, setKmsPlugin } from './encryptionCommands';
export { exportConnections, importConnections, moveToGroup } from './sharingCommands';
export { signIn } from './signIn';
