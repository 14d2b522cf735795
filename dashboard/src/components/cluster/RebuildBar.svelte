<script lang="ts">
  import type { RebuildBar } from '../../view/rebuild_bar';
  import Icon from '../shared/Icon.svelte';

  /** Draws the countdown to the rebuilding, and then how many replicas are rebuilt. */
  const { bar }: { bar: RebuildBar } = $props();
</script>

<div class={['rebuild', bar.tone]} data-testid="rebuild" data-stage={bar.stage}>
  <p class="line">
    {bar.lead}
    <b class="t num" data-testid="rebuild-figure">{bar.figure}</b>
    <span>{bar.text}</span>
    {#if bar.outlookTone && bar.outlook}
      <span class={['outlook say', bar.outlookTone]}>
        <Icon name={bar.outlookTone === 'good' ? 'ok' : 'warn'} />{bar.outlook}
      </span>
    {:else}
      <span class="outlook quiet">{bar.outlook}</span>
    {/if}
  </p>
  <div
    class={['bar', { still: bar.share === null }]}
    role="progressbar"
    aria-label={bar.lead ?? bar.text}
    aria-valuenow={bar.share === null ? undefined : Math.round(100 * bar.share)}
    aria-valuetext={bar.figure}
  >
    <i style:width="{100 * (bar.share ?? 0)}%"></i>
  </div>
  <p class="notes">{bar.finding} <span class="quiet">{bar.note}</span></p>
</div>

<style>
  .rebuild {
    display: grid;
    gap: 0.5em;
    margin-block: auto;
    padding-top: 0.6em;
  }
  .line {
    display: flex;
    flex-wrap: wrap;
    align-items: baseline;
    gap: 0 0.4375rem;
    font-size: var(--title);
    line-height: 1.2;
  }
  b {
    font-size: var(--figure);
    letter-spacing: -0.02em;
  }
  .outlook {
    margin-left: auto;
    font-size: var(--text);
  }
  .say {
    align-self: end;
    margin-bottom: 0.2em;
  }
  .bar {
    height: 0.5rem;
    overflow: hidden;
    border-radius: 0.25rem;
    background: var(--line);
  }
  .still {
    border: 1px dashed var(--tone);
    background: none;
  }
  i {
    display: block;
    height: 100%;
    border-radius: inherit;
    background: var(--tone);
    transition: width 0.25s linear;
  }
  .good i {
    background: var(--new);
  }
  .risk i {
    background: var(--risk-fill);
  }
  /* There is room for two lines, so that the bar stays where it is when a finding arrives. */
  .notes {
    min-height: 2.6em;
    line-height: 1.3;
  }
  @media (forced-colors: active) {
    .bar {
      border: 1px solid;
      background: none;
    }
  }
  @media (max-width: 700px) {
    .rebuild {
      padding-top: 0;
    }
    .line {
      font-size: var(--text);
    }
    .outlook {
      font-size: var(--small);
    }
    .notes {
      font-size: var(--tiny);
    }
  }
</style>
