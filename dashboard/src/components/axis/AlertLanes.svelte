<script lang="ts">
  import type { AlertLane } from '../../view/alerts';
  import { plural } from '../../view/format';
  import type { Scene } from '../../view/scene';
  import { textWidth, type AxisScale } from './axis_scale';

  /** Draws the user's alerts under the time axis: hatched while pending, solid while firing. */
  interface Props {
    lanes: AlertLane[];
    /** So many lanes have room. */
    most: number;
    scene: Scene;
    scale: AxisScale;
  }
  const { lanes, most, scene, scale }: Props = $props();
  const { width, em } = $derived(scale);
  const x = (at: number) => Math.max(0, Math.min(width, scale.x(at)));
  const found = $derived(scene.incident?.alerts);
</script>

<section class="alerts" aria-label="Your alerts" data-testid="alerts">
  <p class="small">
    <b>Alerts</b>
    <span>
      <b class={['t', found?.outcome === 'missed' && 'hurt']}>{found?.title}</b>
      <span class="quiet key"><i class="pending"></i>pending <i class="firing"></i>firing</span>
    </span>
  </p>
  <ul>
    {#each lanes.slice(0, most) as { name, summary, note, bars }, index (index)}
      {const end = $derived(x(bars.at(-1)?.to ?? 0))}
      {const fits = $derived(end + textWidth(note, em) < width)}
      {const start = $derived(x(bars[0]?.from ?? 0))}
      {const at = $derived(!fits && start > textWidth(note, em) ? start : end)}
      <li>
        <span class="name" title="{name} {summary}">{name}</span>
        <span class="lane">
          {#each bars as { from, to, look }, index (index)}
            <i class={look} style:left="{x(from)}px" style:width="{Math.max(2, x(to) - x(from))}px"
            ></i>
          {/each}
          <i class="now" style:left="{x(scene.now)}px"></i>
          {#if note}
            <span class={['quiet', { left: !fits }]} style:--at="{at}px">{note}</span>
          {/if}
        </span>
      </li>
    {/each}
  </ul>
  {#if lanes.length > most}
    <span class="quiet">And {plural(lanes.length - most, 'more alert')}.</span>
  {/if}
</section>

<style>
  section {
    padding: 0 var(--pad) 0.5rem;
    font-size: var(--tiny);
  }
  p,
  li {
    display: grid;
    grid-template-columns: var(--names) minmax(0, 1fr);
  }
  p {
    padding-block: 0.25rem;
    border-top: 1px solid var(--line);
  }
  .key {
    float: right;
    font-size: var(--tiny);
  }
  .key i {
    display: inline-block;
    width: 1.5em;
    height: 0.8em;
    margin-inline: 0.5em 0.3em;
  }
  .name {
    overflow: hidden;
    padding-right: 0.5em;
    line-height: 1.25rem;
    text-overflow: ellipsis;
    white-space: nowrap;
  }
  .lane {
    position: relative;
    height: 1.25rem;
  }
  .lane > * {
    position: absolute;
    top: 0.1875rem;
    height: 0.875rem;
    line-height: 0.875rem;
  }
  .lane span {
    left: var(--at);
    margin-left: 0.25em;
    padding-inline: 0.3em;
    border-radius: 0.25em;
    background: var(--page);
    white-space: nowrap;
  }
  .left {
    translate: calc(-100% - 0.75em);
  }
  .lane .now {
    top: 0;
    height: 100%;
    border-left: 1px solid var(--ink);
  }
  .outage {
    background: var(--hurt);
  }
  .unseen {
    border: 1px dashed var(--lead);
  }
  .firing {
    background: var(--ink);
  }
  .pending {
    border: 1px solid var(--lead);
    background: repeating-linear-gradient(-45deg, var(--lead) 0 1px, transparent 1px 4px);
  }
  @media (max-width: 700px) {
    .name {
      grid-column: 1 / -1;
    }
    .lane {
      grid-column: 2;
    }
    .lane:has(span) {
      height: 2.125rem;
    }
    .lane span {
      top: 1.1875rem;
      right: 0;
      left: auto;
      translate: none;
    }
  }
</style>
