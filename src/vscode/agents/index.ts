/** What `register.ts` loads on first use. */
export { addToAgents, copyAsCommand, invokeTool } from './agentCommands';
export { noteAllowedAddresses } from './askToAllow';
