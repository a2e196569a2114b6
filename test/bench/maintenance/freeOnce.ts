/** Runs in its own process: plans and carries out a compaction and the defragmentation of all members. */
import { measureOnce, peakMegabytes, timed } from '#test/support/sideBySide';

measureOnce(async (core, ...endpoints) => {
  const store = await core.openEtcd({ endpoints });
  const figures = await timed(async () => {
    const facts = await core.collectFacts(store);
    const plan = core.planFreeSpace(facts, { compactRevision: facts.compaction.value?.currentRevision ?? 0n });
    const { outcome, reason } = await core.runPlan(store, plan);
    if (outcome !== 'done') {
      throw reason ?? new Error(outcome);
    }
  }).finally(() => store.close());
  return { ...figures, megabytes: peakMegabytes() };
});
