import { untrack } from 'svelte';
import type { Overview } from '../api/exporter_api';
import type { Desk } from './desk.svelte';

const kAgainMs = 3_000;
const kSoonMs = 500;

/**
 * The exporter's overview, read again for as long as a component lives. An overview from before the
 * cluster's last change is never shown. Create it while the component starts.
 */
export class OverviewWatch {
  overview = $state.raw<Overview | null>(null);
  /** Why there is none; empty while it is on its way. */
  problem = $state.raw('');

  constructor(desk: Desk) {
    let hasRead = false;
    $effect(() => {
      if (desk.situation === null) return;
      const snapshot = untrack(() => desk.cluster.snapshot);
      const changedAt = (hasRead ? snapshot?.timestamp : snapshot?.verdict.since_ms) ?? 0;
      hasRead = true;
      let isCurrent = true;
      let timer: ReturnType<typeof setTimeout> | undefined;
      const read = async () => {
        const outcome = await desk.exporter.overview();
        if (!isCurrent) return;
        const isOld = outcome.ok && outcome.value.at_ms < changedAt;
        this.overview = outcome.ok && !isOld ? outcome.value : null;
        this.problem = outcome.ok ? '' : outcome.sentence;
        timer = setTimeout(read, isOld ? kSoonMs : kAgainMs);
      };
      void read();
      return () => {
        isCurrent = false;
        clearTimeout(timer);
        this.overview = null;
      };
    });
  }
}
