/**
 * Returns the URL of a server path, such as /ws, relative to the page's folder: a proxy may serve
 * everything under a sub-path. The URL has no user and password, which `fetch` would refuse.
 */
export function besidePage(path: string): string {
  return location.origin + location.pathname.replace(/\/[^/]*$/, '') + path;
}

export const fetchBesidePage: typeof fetch = (target, options) =>
  fetch(typeof target === 'string' ? besidePage(target) : target, options);
