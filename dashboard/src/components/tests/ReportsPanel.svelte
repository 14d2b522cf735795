<script lang="ts">
  import { reportUrl, type ReportEntry } from '../../api/exporter_api';
  import { useDesk } from '../../state/context';
  import { lookOf } from '../../view/expectations';
  import { dayAndTime } from '../../view/format';

  /** What each fault and each run did to the cluster. */
  const desk = useDesk();
  const { faults, tests } = desk;
  const { reports } = $derived(tests);
  const kState = { running: 'in progress', complete: '', incomplete: 'incomplete' };
  const kFormats = ['html', 'md', 'json', 'junit'] as const;

  function resultOf(report: ReportEntry): string {
    const look = lookOf(report);
    return look ? `${look.sign} ${look.word}` : '';
  }

  async function replay(report: ReportEntry): Promise<void> {
    const end = report.ended_at_ms ?? desk.cluster.serverNow;
    await desk.goTo(report.started_at_ms, end + 15_000);
    desk.openTab('cluster');
    desk.replay.play();
  }

  /** A run starts again as it was. A fault is planned again first, in "Break…". */
  async function again({ id }: ReportEntry): Promise<void> {
    if (desk.whyNoFaults !== null || faults.busy) return;
    if (id.startsWith('e-')) {
      const run = await faults.api.experiment(id.replace(/\..*/, ''));
      const order = run.ok ? run.value.definition : null;
      if (order) await faults.run(order, () => tests.follow(order));
      else
        tests.problem = `Cannot run it again: ${run.ok ? 'chaosd has no record of it' : run.sentence}.`;
      return;
    }
    const report = await desk.exporter.report(id);
    const [first] = report.ok ? report.value.faults : [];
    if (!report.ok || !first)
      return void (tests.problem = 'Cannot run it again: the report is missing.');
    const alike = report.value.faults.filter((fault) => fault.kind === first.kind);
    faults.change({
      kind: first.kind,
      nodes: [...new Set(alike.flatMap((fault) => fault.node_id ?? []))],
      role: null,
      fields: {},
      durationS: Math.round((first.planned_end_ms - first.started_at_ms) / 1_000),
    });
    desk.open('break');
  }
</script>

<h2 class="cap">Reports</h2>
{#if tests.problem}
  <p class="quiet" role="alert">{tests.problem}</p>
{:else if reports?.length === 0}
  <p class="quiet small">No reports yet. Every fault and every run of a scenario gets one.</p>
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
        <a class="button chip" href=".{reportUrl(report.id, 'html')}" target="_blank" rel="noopener"
          >Open</a
        >
        <button class="chip" type="button" onclick={() => replay(report)}>Replay</button>
        {#if !desk.watchOnly}
          <button
            class="chip"
            type="button"
            aria-disabled={desk.whyNoFaults !== null || faults.busy}
            onclick={() => again(report)}>Run again</button
          >
        {/if}
        <span class="save quiet small"
          >Save
          {#each kFormats as format (format)}
            <a
              href=".{reportUrl(report.id, format)}"
              download="{report.id}.{format === 'junit' ? 'xml' : format}"
              aria-label="Save {report.title} as {format}">{format}</a
            >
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
