<script lang="ts">
  import { useDesk } from '../../state/context';
  import { ago } from '../../view/format';
  import { figuresOf, kNoFigures } from '../../view/numbers';
  import Term from '../shared/Term.svelte';

  /** The numbers of the banner. The lesson and an outage show only those that matter most. */
  const desk = useDesk();
  const { cluster, replay } = desk;
  const all = $derived(desk.scene ? figuresOf(desk.scene) : kNoFigures);
  const figures = $derived.by(() => {
    if (!desk.teaches && all[0]?.tone !== 'hurt') return all;
    const rebuilds = desk.teaches && desk.lesson?.showsRebuild;
    return all.filter(({ id }) => id !== 'margin' && (id !== 'ranges' || rebuilds));
  });
  /** Nothing of it is current. */
  const age = $derived(
    !replay.tape && cluster.stale && cluster.dataAgeMs !== null ? ago(cluster.dataAgeMs) : '',
  );
</script>

<dl>
  {#each figures as figure, index (figure.id)}
    {const note = $derived(age || figure.note)}
    <div>
      <dt><Term term={figure.term} text={figure.label} end={index > 1 || figures.length < 3} /></dt>
      <dd data-testid="number-{figure.id}">
        <b class={['num', age ? 'old' : figure.tone !== 'none' && `t ${figure.tone}`]}
          >{figure.value}</b
        >
        {figure.unit}
        <small title={note}>{note}</small>
      </dd>
    </div>
  {/each}
</dl>

<style>
  /* The line for the notes is always there, and the padding above balances it. */
  dl {
    flex: none;
    display: grid;
    grid-auto-flow: column;
    grid-template-columns: minmax(10.25rem, max-content);
    grid-auto-columns: minmax(8.25rem, max-content);
    margin-right: -0.75rem;
    padding-top: 0.5rem;
    color: var(--quiet);
    font-size: var(--small);
    white-space: nowrap;
  }
  div {
    min-width: 0;
  }
  div:first-child {
    margin-right: 1.25rem;
    border-right: 1px solid var(--edge);
  }
  div:first-child dt {
    color: var(--ink);
    font-weight: 500;
  }
  div:first-child b {
    font-size: var(--figure);
  }
  /* Keeps the larger first number on the same line as the others. */
  dd::before {
    content: '';
    display: inline-block;
    height: calc(var(--figure) * 0.9);
  }
  dd {
    padding-right: 0.25rem;
    line-height: 1.15;
  }
  b {
    color: var(--ink);
    font-size: var(--head);
    line-height: 0;
    letter-spacing: -0.02em;
  }
  b.t {
    color: var(--tone);
  }
  .old {
    color: var(--quiet);
    font-weight: 400;
  }
  small {
    display: block;
    width: 0;
    min-width: 100%;
    height: 1.2em;
    white-space: nowrap;
    overflow: hidden;
    font-size: var(--tiny);
    text-overflow: ellipsis;
  }
  @media (max-width: 1100px) {
    dl {
      padding: 0;
    }
  }
  @media (max-width: 700px) {
    dl {
      grid-template-columns: 1.2fr;
      grid-auto-columns: 1fr;
      font-size: min(var(--tiny), 3.4vw);
    }
    div:first-child {
      margin-right: 0.75rem;
    }
    dl:has(div + div + div) dt :global(button) {
      width: 5.8em;
      text-align: left;
      white-space: normal;
    }
    dd,
    small {
      height: auto;
      min-height: 1.2em;
      white-space: normal;
    }
  }
</style>
