/** What loads for a connection through ssh, kubectl or talosctl. */
export { connectionThroughKubectl, connectionThroughSsh } from './foundConnection';
export { currentContext } from './kubectl';
export { openRemote } from './openRemote';
