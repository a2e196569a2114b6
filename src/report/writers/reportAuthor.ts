import { hostname, userInfo } from 'node:os';

/** Returns the user and the machine. In a container, the user can have no name. */
export function authorOfReport(): string {
  try {
    return `${userInfo().username}, ${hostname()}`;
  } catch {
    return hostname();
  }
}
