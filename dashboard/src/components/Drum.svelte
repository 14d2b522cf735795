<script lang="ts">
  /** Draws a replica: dark if it leads or has answered, hollow if it is silent, large if named. */
  interface Props {
    kind: 'lease' | 'yes' | 'copy' | 'gone';
    name?: string;
  }
  const { kind, name = '' }: Props = $props();
  const kMarks = { lease: '★', yes: '✓', gone: '✕', copy: '' };
  const [w, h, r] = $derived<[number, number, number]>(name ? [100, 33, 4.5] : [18, 22, 3]);
</script>

<span class={['drum', kind, { large: name }]} aria-hidden="true">
  <svg viewBox="0 0 {w} {h}" preserveAspectRatio="none">
    <path d="M0 {r}a{w / 2} {r} 0 0 1 {w} 0V{h - r}a{w / 2} {r} 0 0 1 {-w} 0z" />
    <path class="rim" d="M0 {r}a{w / 2} {r} 0 0 0 {w} 0" />
  </svg>
  <span>{name || kMarks[kind]}</span>
</span>

<style>
  .drum {
    position: relative;
    flex: none;
    display: grid;
    place-items: end center;
    width: 1.35em;
    height: 1.65em;
    line-height: 1.25;
    forced-color-adjust: none;
  }
  .large {
    width: min(7.8em, 92%);
    height: 2.4em;
    padding: 0 0.2em 0.3em;
  }
  svg {
    position: absolute;
    width: 100%;
    height: 100%;
    inset: 0;
    overflow: visible;
    fill: var(--copy);
    stroke: var(--lead);
    stroke-width: 1.2;
  }
  .rim {
    fill: none;
  }
  .drum > span {
    position: relative;
    max-width: 100%;
    overflow: hidden;
    text-overflow: ellipsis;
  }
  :is(.lease, .yes) {
    color: var(--card);
  }
  :is(.lease, .yes) svg {
    fill: var(--ink);
    stroke: var(--ink);
  }
  :is(.lease, .yes) .rim {
    stroke: var(--card);
  }
  .gone {
    color: var(--quiet);
  }
  .gone svg {
    fill: none;
  }
</style>
