/** The dialogs for adding and changing connections. Loaded on first use: most windows only connect. */

export { programTools } from '../shared/connections/remotePrompts';
export { askNewConnection } from './addConnection';
export { askName } from './connectionFields';
export { editConnection } from './connectionForm';
export { testConnection } from './testConnection';
