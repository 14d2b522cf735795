/** Returns whether the address asks for a page that offers nothing that changes the cluster. */
export function isWatchLink(search: string): boolean {
  const value = new URLSearchParams(search).get('watch');
  return value !== null && value !== '0' && value !== 'false';
}

/** Returns the address of the live page for watching only, without this browser's own view. */
export function watchLinkOf({ origin, pathname }: Pick<URL, 'origin' | 'pathname'>): string {
  return `${origin}${pathname}?watch=1`;
}
