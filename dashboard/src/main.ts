import font from '@fontsource-variable/inter/files/inter-latin-wght-normal.woff2';
import { mount } from 'svelte';
import 'uplot/dist/uPlot.min.css';
import './app.css';
import { besidePage, takeToken } from './api/beside_page';
import { ChaosApi } from './api/chaos_api';
import { ExporterApi } from './api/exporter_api';
import App from './App.svelte';
import { later } from './components/later.svelte';
import { Desk } from './state/desk.svelte';
import { batched } from './stream/batch';
import { ClusterFeed, kProtocol } from './stream/feed';

/** After this the page is shown without data, and says what it waits for. */
const kBlankMsMax = 400;

const recording = document.getElementById('recording');
if (recording) inReport(recording.textContent, Number(recording.dataset.startedAtMs));
else void live();

async function live(): Promise<void> {
  const target = document.getElementById('app');
  if (!target) throw new Error('index.html has no #app');
  if (!(await isSharedCopy(target))) return;
  // The style sheet does not name the font, because a report carries it and may load no file.
  document.fonts.add(
    new FontFace('Inter', `url("${font}")`, { weight: '100 900', display: 'swap' }),
  );
  const desk = new Desk(new ChaosApi(), new ExporterApi());
  takeToken();
  // A link that differs only in its fragment does not load the page again.
  addEventListener('hashchange', () => takeToken() && void desk.chaosd.loadCapabilities());
  const dial = () => new WebSocket(besidePage('/ws').replace(/^http/, 'ws'), kProtocol);
  const feed = new ClusterFeed({ dial, listener: batched(desk.listener) });
  feed.start();
  // With its data the page is rendered once instead of four times, and does not flicker.
  await Promise.race([desk.ready(), new Promise((late) => setTimeout(late, kBlankMsMax))]);
  mount(App, { target, props: { desk, feed } });
  await later.load();
}

/**
 * Says whether this copy of the script is the one that the second script will import. If the page's
 * address contains a login, the browser runs two copies: first with the login, and then without it.
 */
async function isSharedCopy({ dataset }: HTMLElement): Promise<boolean> {
  const copy = (dataset['copies'] = String(Number(dataset['copies'] ?? 0) + 1));
  await import(/* @vite-ignore */ import.meta.url);
  return dataset['copies'] === copy;
}

/** A report (common/report) carries this script and its recording. Its link replays the run here. */
function inReport(packed: string, startedAt: number): void {
  document.getElementById('replay')?.removeAttribute('hidden');
  addEventListener('hashchange', () => location.reload());
  if (location.hash !== '#replay') return;
  const style = document.getElementById('page-style');
  style?.removeAttribute('media');
  if (style) document.querySelector('head style')?.replaceWith(style);
  const desk = new Desk(new ChaosApi(), new ExporterApi(), Date.now, true);
  const bytes = Uint8Array.from(atob(packed), (byte) => byte.charCodeAt(0));
  const opened = desk.replay.openFile(new File([bytes], 'recording.gz'));
  void opened.then(() => (desk.replay.earliest = desk.replay.playFrom(startedAt)));
  // The link to the replay is at the end of the report's first screen.
  history.scrollRestoration = 'manual';
  scrollTo(0, 0);
  document.body.replaceChildren();
  mount(App, { target: document.body, props: { desk, feed: null } });
}
