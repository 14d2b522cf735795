<script lang="ts">
  import { useDesk } from '../state/context';
  import { dayAndTime, timeOfDay } from '../view/format';

  /** Shows the product's name, and whether the page is live or a replay. */
  const desk = useDesk();
  const { cluster, replay } = desk;
  const past = $derived(replay.tape !== null);
  const mode = $derived(past ? 'Replay' : cluster.stale || !cluster.snapshot ? 'Not live' : 'Live');
  const second = $derived(desk.scene ? Math.floor(desk.scene.now / 1_000) * 1_000 : null);
  const notes = $derived([
    past && !desk.offline ? replay.source : '',
    second === null ? '' : past ? dayAndTime(second) : timeOfDay(second),
    desk.scene?.snapshot.cluster.simulated ? 'simulated cluster' : '',
    desk.watchOnly ? 'watch only' : '',
  ]);

  function skip(): void {
    document.querySelector<HTMLElement>('[data-testid^="row-"]')?.focus();
  }
</script>

<div class="top">
  <button class="chip skip" type="button" onclick={skip}>Skip to the nodes</button>
  <b class="name">
    <svg viewBox="0 0 20 20" aria-hidden="true">
      <rect width="20" height="20" rx="4" /><path d="M12.5-1 8 7l4.5 4.5L7.5 21" />
    </svg>
    Faultline
  </b>
  <p class="quiet line">
    {desk.watchOnly
      ? 'Shows what a CockroachDB cluster can survive.'
      : 'Breaks a CockroachDB cluster on purpose and shows how it heals.'}
  </p>
  <p class="mode">
    <b data-testid="mode">{mode}</b>
    <span class="quiet">{notes.filter(Boolean).join(' · ')}</span>
  </p>
  <button
    class="chip help"
    type="button"
    aria-label="Keys and settings"
    aria-pressed={desk.view.panel === 'help'}
    onclick={() => desk.toggle('help')}>?</button
  >
</div>

<style>
  .top {
    position: relative;
    display: flex;
    align-items: center;
    gap: 0 0.7rem;
    padding: 0.1rem 1.9rem;
    border-bottom: 1px solid var(--line);
    background: var(--card);
    font-size: var(--small);
  }
  .skip {
    position: absolute;
    background: var(--card);
  }
  .skip:not(:focus) {
    translate: 0 -200%;
  }
  .name {
    display: flex;
    align-items: center;
    gap: 0.4em;
    font-size: var(--text);
  }
  svg {
    width: 1.25em;
    height: 1.25em;
    fill: var(--ink);
  }
  path {
    fill: none;
    stroke: var(--card);
    stroke-width: 2.4;
  }
  .mode {
    margin-left: auto;
    text-align: right;
  }
  button.help {
    flex: none;
    width: max(24px, 1.4em);
    height: max(24px, 1.4em);
    padding: 0;
    border-radius: 50%;
    font-weight: 700;
  }
  @media (max-width: 900px) {
    .top {
      flex-wrap: wrap;
      padding: 0.3rem 0.8rem;
    }
    .mode {
      flex: 1;
    }
    .line {
      order: 1;
      flex: 0 0 100%;
    }
  }
</style>
