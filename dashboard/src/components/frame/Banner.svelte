<script lang="ts">
  import { useDesk } from '../../state/context';
  import Icon from '../shared/Icon.svelte';
  import MaintenanceLine from './MaintenanceLine.svelte';
  import Numbers from './Numbers.svelte';
  import WithCode from '../shared/WithCode.svelte';

  /** Says in one sentence and a few numbers how the cluster is doing. */
  const desk = useDesk();
  const headline = $derived({
    ...desk.headline,
    ...(desk.teaches && !desk.isOld && desk.lesson?.banner),
  });
</script>

<section class={['band', headline.colour, { past: desk.isPast }]} aria-label="State of the cluster">
  <div class="inner">
    <div class="row banner">
      <span class={['sign', { unsure: headline.unsure }]}><Icon name={headline.icon} /></span>
      <div>
        <h1 data-testid="headline" data-tone={desk.tone}>{headline.title}</h1>
        <p class="quiet" data-testid="detail"><WithCode text={headline.text} /></p>
      </div>
    </div>
    <Numbers />
  </div>
  <MaintenanceLine />
</section>

<style>
  .band {
    --pale: color-mix(in srgb, var(--soft) 25%, var(--page));
    grid-area: band;
    border-bottom: 1px solid var(--line);
    background: linear-gradient(90deg, var(--soft) 30%, var(--pale));
  }
  .past {
    box-shadow: inset 0 3px var(--lead);
  }
  /* It is high enough for two lines of text, so that a longer text does not move the map. */
  .inner {
    display: flex;
    align-items: center;
    gap: 1.5rem;
    min-height: clamp(5.25rem, 12vh, 7rem);
    padding: 0.25rem var(--pad);
  }
  .banner {
    flex: 1;
    gap: 1rem;
    min-width: 0;
    overflow-wrap: anywhere;
  }
  h1 {
    font-size: var(--head);
    line-height: 1.22;
    letter-spacing: -0.02em;
  }
  p {
    margin-top: 0.125rem;
    line-height: 1.3;
  }
  .sign {
    flex: none;
    display: grid;
    place-items: center;
    width: 2.625rem;
    height: 2.625rem;
    border-radius: 50%;
    color: var(--page);
    background: var(--tone);
  }
  .sign :global(.i) {
    width: 57%;
    height: 57%;
    stroke-width: 1.8;
  }
  .risk .sign:not(.unsure) {
    color: #2b1a00;
    background: var(--risk-fill);
  }
  .unsure {
    border: 1.5px dashed;
    color: var(--tone);
    background: none;
  }
  @media (max-height: 780px) {
    .inner {
      min-height: 4.8125rem;
    }
  }
  :global(.wall) .inner {
    min-height: 5.25rem;
  }
  @media (max-width: 1100px) {
    .band {
      background: linear-gradient(var(--soft) 40%, var(--pale));
    }
    .inner {
      flex-direction: column;
      align-items: stretch;
      gap: 0.75rem;
      padding-block: 0.875rem 0.5rem;
    }
  }
  @media (max-width: 700px) {
    .banner {
      align-items: start;
      gap: 0.75rem;
    }
    .sign {
      width: 2rem;
      height: 2rem;
    }
    p {
      font-size: var(--small);
    }
  }
</style>
