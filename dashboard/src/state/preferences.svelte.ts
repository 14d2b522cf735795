import { readPalette, type Palette } from '../components/shared/palette';
import { isWatchLink } from '../view/watch_link';

export type Theme = 'auto' | 'light' | 'dark';

const kThemes: Theme[] = ['auto', 'light', 'dark'];

/** Settings that are kept in the browser's local storage, if it has any. */
export class Preferences {
  theme = $state.raw<Theme>('auto');
  /** It is shown until it has been closed once, and always at first under the link for watching. */
  lesson = $state.raw(read('lesson') !== 'closed' || isWatchLink(location.search));
  #systemChanges = $state.raw(0);

  constructor() {
    const theme = read('theme');
    if (theme === 'light' || theme === 'dark') this.theme = theme;
    for (const query of ['(prefers-color-scheme: dark)', '(forced-colors: active)'])
      matchMedia(query).addEventListener('change', () => (this.#systemChanges += 1));
  }

  /** The colours for what is drawn on a canvas. */
  readonly palette: Palette = $derived.by(() => {
    void this.#systemChanges;
    this.#applyTheme();
    return readPalette();
  });

  nextTheme(): void {
    this.theme = kThemes[(kThemes.indexOf(this.theme) + 1) % kThemes.length] ?? 'auto';
    write('theme', this.theme);
  }

  showLesson(isShown: boolean): void {
    this.lesson = isShown;
    write('lesson', isShown ? 'open' : 'closed');
  }

  #applyTheme(): void {
    const { dataset } = document.documentElement;
    if (this.theme === 'auto') delete dataset['theme'];
    else dataset['theme'] = this.theme;
  }
}

function read(name: string): string | null {
  try {
    return localStorage.getItem(`faultline.${name}`);
  } catch {
    return null;
  }
}

function write(name: string, value: string): void {
  try {
    localStorage.setItem(`faultline.${name}`, value);
  } catch {
    // Storage may be disabled or full. The choice then lasts until the page is closed.
  }
}
