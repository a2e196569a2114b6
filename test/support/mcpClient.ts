import { Client } from '@modelcontextprotocol/client';
import { StdioClientTransport } from '@modelcontextprotocol/client/stdio';
import { commandLinePath, type Environment, plainEnvironment } from './commandLine';

/** Calls a tool without the prefix `etcd_`, and returns its text. That of an error begins with ERROR. */
export type AskAgent = (tool: string, input?: Record<string, unknown>) => Promise<string>;

/** Runs `etcdscope mcp` for the time of some work. */
export async function withMcpServer<Result>(
  args: readonly string[],
  work: (ask: AskAgent) => Promise<Result>,
  environment?: Environment,
  [command, ...first]: readonly [string, ...string[]] = [process.execPath, commandLinePath],
): Promise<Result> {
  const client = new Client({ name: 'test', version: '1' });
  const server = { command, args: [...first, 'mcp', ...args], env: plainEnvironment(environment) };
  await client.connect(new StdioClientTransport(server));
  try {
    return await work(async (tool, input = {}) => {
      const { content, isError } = await client.callTool({ name: `etcd_${tool}`, arguments: input });
      return `${isError ? 'ERROR ' : ''}${(content as { text: string }[]).map(({ text }) => text).join('')}`;
    });
  } finally {
    await client.close();
  }
}
