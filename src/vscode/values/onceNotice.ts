import type { Memory } from '../shared/services';

/** Remembers that an explanation was displayed; without a memory, for this window only. */
export class OnceNotice {
  private isGiven = false;

  /** @param name of the entry in the memory. */
  constructor(
    private readonly memory: Memory | undefined,
    private readonly name: string,
  ) {}

  get isNeeded(): boolean {
    return !this.isGiven && this.memory?.get(this.name) !== true;
  }

  async given(): Promise<void> {
    this.isGiven = true;
    await this.memory?.update(this.name, true);
  }
}
