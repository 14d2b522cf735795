const kRestMs = 700;

/**
 * Returns a function that says whether a button has had its meaning for long enough to be read, so
 * that a click which was meant for the last meaning does nothing. Call it while a component starts.
 */
export function restAfter(meaning: () => unknown): () => boolean {
  const text = $derived(JSON.stringify(meaning()));
  let rested = $state.raw(JSON.stringify(meaning()));
  $effect(() => {
    const shown = text;
    const timer = setTimeout(() => (rested = shown), kRestMs);
    return () => (clearTimeout(timer), (rested = ''));
  });
  return () => rested === text;
}
