<script lang="ts">
  import { wiresOf, type Box, type Plot, type Wires } from '../view/wires';
  import { NextFrame } from './next_frame';

  /** Draws the path of a write and the line of a network cut over the boxes of `stage`. */
  interface Props {
    plot: Plot;
    stage: HTMLElement;
    turned: boolean;
    /** Changes whenever the boxes may have moved. */
    layout: string;
  }
  const { plot, stage, turned, layout }: Props = $props();
  let wires = $state.raw<Wires>({ shapes: [], tags: [] });

  function measure(wanted: Plot): Wires {
    const origin = stage.getBoundingClientRect();
    const find = (selector: string) => stage.querySelector(selector) ?? stage;
    const nodeAt = (id: number) => find(`[data-node="${id}"]`);
    const apart = (one: Element, other: Element): Element =>
      one.parentElement?.contains(other) === false ? apart(one.parentElement, other) : one;
    const boxOf = (element: Element): Box => {
      const box = element.getBoundingClientRect();
      const [x0, y0] = [box.left - origin.left, box.top - origin.top];
      const [x1, y1] = [x0 + box.width, y0 + box.height];
      return turned ? { u0: y0, u1: y1, v0: x0, v1: x1 } : { u0: x0, u1: x1, v0: y0, v1: y1 };
    };
    const em = parseFloat(getComputedStyle(stage).fontSize) || 13;
    const { shapes, tags } = wiresOf(wanted, {
      node: (id) => boxOf(nodeAt(id)),
      gap: (a, b) => [boxOf(apart(nodeAt(a), nodeAt(b))).u1, boxOf(apart(nodeAt(b), nodeAt(a))).u0],
      clients: (id) => boxOf(find(`[data-clients="${id}"]`)),
      floor: (turned ? boxOf(find('.regions')).v1 : boxOf(find('.counts')).v0) - em * 0.85,
      end: turned ? origin.width : origin.height,
      em,
      turned,
    });
    // Drop the cut's label where it would cover a caption. On a wall display it is below them.
    const captions = stage.closest('.wall') ? [] : [...stage.querySelectorAll('h2')].map(wordsIn);
    const covers = (x: number, y: number) => (box: DOMRect) =>
      Math.abs(origin.left + x - box.left - box.width / 2) < box.width / 2 + 4 * em &&
      Math.abs(origin.top + y - box.top - box.height / 2) < box.height / 2 + 0.7 * em;
    return { shapes, tags: tags.filter(({ mark, x, y }) => mark || !captions.some(covers(x, y))) };
  }

  function wordsIn(caption: Element): DOMRect {
    const range = document.createRange();
    range.selectNodeContents(caption.firstChild ?? caption);
    return range.getBoundingClientRect();
  }

  // The plot is compared as text, so that an equal plot is not measured again.
  const text = $derived(JSON.stringify([plot, turned, layout]));
  const frame = new NextFrame();
  $effect(() => {
    const [wanted] = JSON.parse(text) as [Plot];
    frame.ask(() => (wires = measure(wanted)));
    return () => frame.cancel();
  });
</script>

<div aria-hidden="true" data-testid="wires">
  <svg>
    {#each wires.shapes as { d, kind, hurt }, index (index)}
      <path {d} class={[kind, { hurt }]} />
    {/each}
  </svg>
  {#each wires.tags as { x, y, mark, text, hurt }, index (index)}
    <span
      class={{ hurt, did: mark === '✕', text, name: !mark }}
      style:left="{x}px"
      style:top="{y}px"
      >{#if mark}<b class="numeral">{mark}</b>{/if}{text}</span
    >
  {/each}
</div>

<style>
  div,
  svg {
    position: absolute;
    inset: 0;
    width: 100%;
    height: 100%;
    overflow: hidden;
    pointer-events: none;
  }
  path {
    fill: none;
    stroke: currentColor;
    stroke-width: 0.16em;
    stroke-linejoin: round;
  }
  .dashed {
    stroke: var(--lead);
    stroke-dasharray: 0.35em 0.3em;
  }
  .tip {
    fill: currentColor;
    stroke: none;
  }
  .crack {
    fill: var(--did);
    stroke: none;
  }
  span {
    position: absolute;
    display: flex;
    align-items: center;
    gap: 0.3em;
    translate: -50% -50%;
    white-space: nowrap;
  }
  .text {
    padding: 0 0.35em;
    border-radius: 1em;
    background: var(--card);
  }
  .name {
    padding: 0.15em 0.5em;
    border-radius: 0.35em;
    color: var(--card);
    background: var(--did);
    font-weight: 700;
  }
  /* On a wall display the captions need the space, so the label runs along the line. */
  :global(.wall .map:not(.turned)) .name {
    margin-top: 6.5em;
    padding: 0.5em 0.05em;
    writing-mode: vertical-rl;
  }
  .hurt b {
    background: var(--hurt);
  }
  .did b {
    background: var(--did);
  }
</style>
