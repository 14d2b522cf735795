/**
 * Returns the URL of a server path, such as /ws, relative to the page's folder: a proxy may serve
 * everything under a sub-path. The URL has no user and password, which `fetch` would refuse.
 */
export function besidePage(path: string): string {
  return location.origin + location.pathname.replace(/\/[^/]*$/, '') + path;
}

/** Unlike a cookie, this storage is not shared with the other ports of a host. */
const kTokenKey = 'faultline.token';
let token: string | null = null;

/**
 * Takes the token of a link that ends in #token=…, or else the one that this browser has kept. It
 * leaves the address, so that nobody shares it by mistake. Returns whether the link had one.
 */
export function takeToken(): boolean {
  const given = /^#token=([!-~]+)$/.exec(location.hash)?.[1];
  if (given) history.replaceState(history.state, '', location.href.replace(/#.*/, ''));
  token = given ?? null;
  try {
    if (given) localStorage.setItem(kTokenKey, given);
    token = localStorage.getItem(kTokenKey);
  } catch {
    // Without storage, the token lasts until the page is reloaded.
  }
  return given !== undefined;
}

/** Calls to chaosd carry the token. One that chaosd rejects, as after a restart of `up`, is dropped. */
export const fetchBesidePage: typeof fetch = async (target, options) => {
  if (typeof target !== 'string') return fetch(target, options);
  if (token !== null && target.startsWith('/api/chaos/')) {
    const headers = new Headers(options?.headers);
    headers.set('Authorization', `Bearer ${token}`);
    const answer = await fetch(besidePage(target), { ...options, headers });
    if (answer.status !== 401) return answer;
    token = null;
  }
  return fetch(besidePage(target), options);
};
