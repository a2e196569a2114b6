/**
 * A set of integers of up to 51 bits in one array. A `Set` has an object for each large one, and V8 lets its heap grow
 * to several times their size.
 */
export class IntegerSet {
  size = 0;
  /**
   * Each integer plus 0.5, which is never 0, in the first free slot from that of its hash. At most half of the slots
   * are used.
   */
  private slots = new Float64Array(1024);
  /** They are random, so that nobody can choose integers that collide. */
  private readonly factors = [oddNumber(), oddNumber()] as const;

  has(integer: number): boolean {
    return this.slots[this.slotOf(integer + 0.5)] !== 0;
  }

  add(integer: number): void {
    const { slots } = this;
    const slot = this.slotOf(integer + 0.5);
    this.size += Number(slots[slot] === 0);
    slots[slot] = integer + 0.5;
    if (2 * this.size > slots.length) {
      this.slots = new Float64Array(2 * slots.length);
      for (const entry of slots) {
        this.slots[this.slotOf(entry)] = entry;
      }
    }
  }

  private slotOf(entry: number): number {
    const { slots, factors } = this;
    let slot =
      (Math.imul(entry, factors[0]) + Math.imul(entry / 2 ** 32, factors[1])) >>> (Math.clz32(slots.length) + 1);
    while (slots[slot] !== 0 && slots[slot] !== entry) {
      slot = (slot + 1) % slots.length;
    }
    return slot;
  }
}

function oddNumber(): number {
  return (Math.random() * 2 ** 32) | 1;
}
