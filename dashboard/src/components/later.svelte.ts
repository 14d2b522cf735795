/** Holds the components of the second script, which a live page loads after its first picture. */
class Later {
  parts = $state.raw<typeof import('./later_parts') | null>(null);
  hasFailed = $state.raw(false);

  async load(): Promise<void> {
    this.parts = await import('./later_parts').catch(() => null);
    this.hasFailed = this.parts === null;
  }
}

export const later = new Later();
