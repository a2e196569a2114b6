/** What `register.ts` loads on first use. */
export { addToAgents, copyAsOwnCommand, invokeTool } from './agentCommands';
