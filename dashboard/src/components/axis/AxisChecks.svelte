<script lang="ts">
  import type { Check } from '../../stream/types';
  import { kCheckLooks, shortNameOf } from '../../view/expectations';
  import type { PlacedLane } from './axis_plot';
  import { textWidth, type AxisScale } from './axis_scale';

  /** What a run expects, each in the lane of its subject: a dotted line where it is due. */
  interface Props {
    checks: Check[];
    lanes: PlacedLane[];
    scale: AxisScale;
  }
  const { checks, lanes, scale }: Props = $props();
  const { x, width, em } = $derived(scale);

  /** Lost writes have no lane. */
  const kColumns: Partial<Record<Check['name'], string[]>> = {
    clients_back_within_s: ['failing'],
    tables_back_within_s: ['silent', 'unavailable'],
    ranges_without_quorum: ['unavailable'],
    healed_within_s: ['underreplicated'],
    rebuilt_within_s: ['underreplicated'],
  };
  const shown = $derived(
    checks.flatMap((check) => {
      const { name, state, due_ms: due = null } = check;
      const lane = lanes.filter((one) => kColumns[name]?.includes(one.column)).at(-1);
      if (!lane || (due !== null && x(due) < 0)) return [];
      const at = due !== null && x(due) < width ? x(due) : null;
      const { sign, tone } = kCheckLooks[state];
      const short = `${state === 'cannot_tell' ? 'cannot tell: ' : ''}${shortNameOf(check)}`;
      const text = `${sign} ${short}${due !== null && at === null ? ' →' : ''}`;
      const isLeft = at === null || at + textWidth(text, em) > width;
      return { name, tone, text, lane, at, isLeft };
    }),
  );
</script>

<ul aria-hidden="true" data-testid="axis-checks">
  {#each shown as { name, tone, text, lane, at, isLeft } (name)}
    <li
      class={['t', tone, { due: at !== null, left: isLeft, low: name === 'ranges_without_quorum' }]}
      style:left="{at ?? width}px"
      style:top="{lane.top}px"
      style:height="{lane.base - lane.top}px"
    >
      <span>{text}</span>
    </li>
  {/each}
</ul>

<style>
  li {
    position: absolute;
  }
  .due {
    border-left: 1px dotted;
  }
  span {
    position: absolute;
    top: -0.3em;
    line-height: 1.2;
    margin: 0 0.3em;
    padding: 0 0.3em;
    border-radius: 0.3em;
    background: var(--page);
    white-space: nowrap;
  }
  /* It shares its lane with a deadline. */
  .low span {
    top: auto;
    bottom: 0.15em;
  }
  .left span {
    right: 0;
  }
</style>
