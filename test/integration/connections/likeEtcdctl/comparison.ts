/** Gives etcdctl and the command line the same options and variables, and demands the same result. */

import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { commandLinePath, type Ended, type Environment, ended, plainEnvironment } from '#test/support/commandLine';
import type { EtcdBinaries } from '#test/support/etcd/index';

/** The key that both programs read. A cluster under comparison must have it. */
export const probe = { key: '/probe', value: 'connected' } as const;

export interface Setup {
  /** The options of a connection, in the form that both programs take. */
  readonly args?: readonly string[];
  readonly variables?: Environment;
  readonly cwd?: string;
  /** A command that runs both programs, such as `nsenter` with its options. */
  readonly launcher?: readonly string[];
}

export type Expectation =
  /** Both programs read the key. `warning` is what we must say about a setting that has no effect. */
  | { readonly result: 'connects'; readonly warning?: RegExp }
  /** Neither program reads the key, and we name this reason. */
  | { readonly result: 'fails'; readonly reason: RegExp }
  /** etcdctl reads the key. We refuse on purpose, and name this reason. */
  | { readonly result: 'refused'; readonly reason: RegExp }
  /** etcdctl rejects input whose meaning is clear, and we accept it. Never for the verification of a server. */
  | { readonly result: 'lenient' };

export const connects: Expectation = { result: 'connects' };
export const lenient: Expectation = { result: 'lenient' };
export const fails = (reason: RegExp): Expectation => ({ result: 'fails', reason });
export const refused = (reason: RegExp): Expectation => ({ result: 'refused', reason });

/**
 * In milliseconds. etcdctl retries a failed connection until its deadline, so a run that is expected to fail is ended
 * early.
 */
const timeToFail = 1500;
const timeToConnect = 30_000;

/**
 * Runs both programs. `ETCDSCOPE_COMPARED` names a different build of the command line, such as that of an earlier
 * release.
 * @throws {AssertionError} if etcdctl or we do not behave as expected.
 */
export async function compareWithEtcdctl(binaries: EtcdBinaries, setup: Setup, expected: Expectation): Promise<void> {
  const mustJudgeConnect = expected.result === 'connects' || expected.result === 'refused';
  const ourProgram = process.env.ETCDSCOPE_COMPARED ?? commandLinePath;
  const [judge, ours] = await Promise.all([
    runWith(setup, [binaries.etcdctl, 'get', probe.key], mustJudgeConnect ? timeToConnect : timeToFail),
    runWith(setup, [process.execPath, ourProgram, 'get', probe.key], timeToConnect),
  ]);
  assert.equal(hasRead(judge), mustJudgeConnect, `The test is wrong about etcdctl: ${judge.stderr}`);

  if (expected.result === 'fails' || expected.result === 'refused') {
    assert.ok(!hasRead(ours), 'etcdscope has connected.');
    assert.equal(ours.code, 2, ours.stderr);
    assert.match(ours.stderr, expected.reason);
    return;
  }
  assert.ok(hasRead(ours), `etcdscope has not connected: ${ours.stderr}`);
  if (expected.result === 'connects' && expected.warning) {
    assert.match(ours.stderr, expected.warning);
  }
}

function runWith(setup: Setup, command: readonly string[], timeout: number): Promise<Ended> {
  const { args = [], variables, cwd, launcher = [] } = setup;
  const [program = '', ...all] = [...launcher, ...command, ...args];
  const child = spawn(program, all, { env: plainEnvironment(variables), cwd, timeout, killSignal: 'SIGKILL' });
  child.stdin.end();
  return ended(child);
}

function hasRead({ code, stdout }: Ended): boolean {
  return code === 0 && stdout.includes(probe.value);
}
