<script lang="ts">
  import { reportUrl, type ReportEntry } from '../../api/exporter_api';
  import { useDesk } from '../../state/context';
  import { lookOf } from '../../view/expectations';
  import { dayAndTime } from '../../view/format';

  /** What each failure, fault and run did to the cluster. */
  const desk = useDesk();
  const { tests } = desk;
  const { controls } = $derived(desk);
  const { reports } = $derived(tests);
  const kState = { running: 'in progress', complete: '', incomplete: 'incomplete' };
  const kFormats = ['html', 'md', 'json', 'junit'] as const;

  function resultOf(report: ReportEntry): string {
    if (report.unplanned) return 'Unplanned';
    const look = lookOf(report);
    return look ? `${look.sign} ${look.word}` : '';
  }

  async function replay(report: ReportEntry): Promise<void> {
    const end = report.ended_at_ms ?? desk.cluster.serverNow;
    desk.show({ tab: 'cluster', panel: 'story', span: null });
    scrollTo(0, 0);
    await desk.goTo(report.started_at_ms, end + 15_000);
    desk.replay.playFrom(report.started_at_ms);
  }

  /** A run starts again as it was. Manual faults are first shown as the scenario that repeats them. */
  async function again({ id, experiment }: ReportEntry): Promise<void> {
    if (desk.cannotRun) return;
    if (!experiment) return desk.repeatAsScenario(id, false);
    const report = await desk.exporter.report(id);
    const scenario = report.ok ? report.value.experiment?.scenario : undefined;
    if (scenario) return desk.run(scenario);
    const why = report.ok
      ? 'an earlier release has made the report, without its scenario'
      : report.sentence;
    tests.problem = `Cannot run it again: ${why}.`;
  }
</script>

<h2 class="cap">Reports</h2>
{#if tests.problem}
  <p class="quiet" role="alert">{tests.problem}</p>
{:else if reports?.length === 0}
  <p class="quiet small">No reports yet. Every failure, fault and run gets one.</p>
{/if}
<ul data-testid="reports">
  {#each reports ?? [] as report (report.id)}
    <li>
      <b>{report.title}</b>
      <p class="quiet small">
        {[
          report.experiment,
          dayAndTime(report.started_at_ms),
          kState[report.state],
          resultOf(report),
          report.result_note,
        ]
          .filter(Boolean)
          .join(' · ')}
      </p>
      <div class="chips">
        <a
          class="button chip"
          href=".{reportUrl(report.id, 'html')}"
          target="_blank"
          rel="noopener"
        >
          Open
        </a>
        <button class="chip" type="button" onclick={() => replay(report)}>Replay</button>
        {#if controls && !report.unplanned}
          <button
            class="chip"
            type="button"
            aria-disabled={desk.cannotRun}
            onclick={() => again(report)}
          >
            Run again
          </button>
        {/if}
        <span class="save quiet small">
          Save
          {#each kFormats as format (format)}
            <a
              href=".{reportUrl(report.id, format)}"
              download="{report.id}.{format === 'junit' ? 'xml' : format}"
              aria-label="Save {report.title} as {format}"
            >
              {format}
            </a>
          {/each}
        </span>
      </div>
    </li>
  {/each}
</ul>

<style>
  li {
    padding: 0.6em 0;
    border-top: 1px solid var(--line);
  }
  p {
    margin: 0.2em 0 0.4em;
  }
  .save {
    display: flex;
    gap: 0.5em;
    align-items: center;
    margin-left: auto;
  }
  .save a {
    min-width: 24px;
    padding: 0.3em 0;
  }
</style>
