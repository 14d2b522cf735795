/** Holds a value that survives a reload of this browser tab. */
export class TabMemory<T extends object> {
  readonly #key: string;
  value = $state.raw<Partial<T>>({});

  constructor(name: string) {
    this.#key = `faultline.${name}`;
    try {
      this.value = { ...(JSON.parse(sessionStorage.getItem(this.#key) ?? '{}') as Partial<T>) };
    } catch {
      // Storage may be disabled. The value then lasts until the next reload.
    }
  }

  /** Replaces the value, unless the new one is equal to it. */
  set(value: Partial<T>): void {
    const text = JSON.stringify(value);
    if (text === JSON.stringify(this.value)) return;
    this.value = value;
    try {
      sessionStorage.setItem(this.#key, text);
    } catch {
      // Storage may be disabled or full.
    }
  }
}
