/** What loads for a connection through ssh, kubectl or talosctl. */
export { connectionThroughKubectl, connectionThroughSsh } from './foundConnection';
export { openRemote } from './openRemote';
