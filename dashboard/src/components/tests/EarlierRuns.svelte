<script lang="ts">
  import { reportUrl, type ReportEntry } from '../../api/exporter_api';
  import { lookOf } from '../../view/expectations';
  import { since } from '../../view/format';

  /** Lists the runs of one scenario, each with its result and the link to its report. */
  const { reports, now }: { reports: ReportEntry[]; now: number } = $props();
</script>

<div>
  <h3 class="cap">Earlier runs</h3>
  <ul class="small" data-testid="runs">
    {#each reports as report (report.id)}
      {const look = $derived(lookOf(report))}
      {const when = $derived(since(report.started_at_ms, now))}
      <li class="row">
        {#if look}<span class={['say', look.tone]}>{look.sign} {look.word}</span>{/if}
        <span class="num">{when}</span>
        <span class="quiet">{report.result_note ?? report.headline ?? report.title}</span>
        <a
          class="end"
          href=".{reportUrl(report.id, 'html')}"
          target="_blank"
          rel="noopener"
          aria-label="Report of {when}"
        >
          Report
        </a>
      </li>
    {:else}
      <li class="quiet">There are no earlier runs with a report.</li>
    {/each}
  </ul>
</div>

<style>
  li {
    padding-block: var(--row);
  }
  li + li {
    border-top: 1px solid var(--line);
  }
  a {
    line-height: 1.5rem;
  }
</style>
