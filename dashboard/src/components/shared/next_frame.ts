/**
 * Draws in the next frame, and once for several changes: canvases must not delay the texts, which
 * change at once.
 */
export class NextFrame {
  #draw: () => void = () => {};
  #request: number | null = null;

  ask(draw: () => void): void {
    this.#draw = draw;
    this.#request ??= requestAnimationFrame(() => {
      this.#request = null;
      this.#draw();
    });
  }

  cancel(): void {
    if (this.#request !== null) cancelAnimationFrame(this.#request);
    this.#request = null;
  }
}
