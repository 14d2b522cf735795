/** Returns whether the address asks for a page that offers nothing that changes the cluster. */
export function isWatchLink(search: string): boolean {
  const value = new URLSearchParams(search).get('watch');
  return value !== null && value !== '0' && value !== 'false';
}

/** Returns the address of the live page for watching only, without this browser's own view. */
export function watchLinkOf({ origin, pathname }: Pick<URL, 'origin' | 'pathname'>): string {
  return `${origin}${pathname}?watch=1`;
}

/** Returns whether a link to this host opens only on the machine where it was copied. */
export function isLocalHost(hostname: string): boolean {
  return /^((.+\.)?localhost\.?|127(\.\d+){3}|0\.0\.0\.0|\[::1?\])$/.test(hostname);
}

/** Says why a page only watches, and how to get faults. */
export const kWhyWatching = {
  chaosd:
    'This Faultline only watches, because it has no chaosd. To inject faults, start `faultline up` with `--containers` or `--compose-project`. If you start the exporter yourself, set its `FAULTLINE_CHAOSD_ADDRESS`.',
  link: 'You opened a watch-only link. To inject faults, remove `watch=1` from the address.',
  token:
    'You can only watch. To inject faults, open the link with a token that `faultline up`, Helm or the Debian package printed. It ends in `#token=…`',
} as const;
