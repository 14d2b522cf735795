const kGreys = ['card', 'page', 'ink', 'quiet', 'line', 'edge', 'lead'] as const;
const kTones = ['did', 'hurt', 'risk', 'risk-fill', 'new'] as const;
const kSofts = ['did-soft', 'hurt-soft', 'risk-soft'] as const;
const kNames = [...kGreys, ...kTones, ...kSofts];

export type ColorName = (typeof kNames)[number];
export type Palette = Record<ColorName, string>;

/** The tokens of app.css as a canvas needs them: resolved for the current theme. */
export function readPalette(): Palette {
  const probe = document.createElement('i');
  probe.style.setProperty('forced-color-adjust', 'none');
  document.body.append(probe);
  const palette = Object.fromEntries(
    kNames.map((name) => {
      probe.style.color = `var(--${name})`;
      return [name, getComputedStyle(probe).color];
    }),
  );
  probe.remove();
  return palette as Palette;
}

export function faded(color: string, alpha: number): string {
  return color.replace(/^rgb\(/, 'rgba(').replace(/\)$/, `, ${alpha})`);
}
