/** The entry point of a `ValueThread`. It is bundled to dist/valuesThread.mjs. */

import { workerData } from 'node:worker_threads';
import { answerCalls } from '../../../base/workerThread';
import { concealTask } from '../../concealTask';
import { cellsTask } from '../../objectCells';
import type { ValueTask } from '../../valueTask';
import { leftoversTask } from '../leftovers/objectFacts';
import { type PackedBatch, type ThreadSetup, unpackValues } from './packedValues';

const tasks: readonly ValueTask<unknown, unknown>[] = [leftoversTask, cellsTask, concealTask];

const { order, memory }: ThreadSetup = workerData;
const task = tasks.find(({ name }) => name === order.name);
if (!task) {
  throw new Error(`There is no task ${order.name}.`);
}
const work = task.prepare(order.settings);

answerCalls((batch: PackedBatch) => unpackValues(memory, batch).map(stored => work(stored)));
