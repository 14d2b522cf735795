import type { FeedStatus } from '../stream/feed';
import type { Snapshot } from '../stream/types';

const kQuietMs = 4_000;
const kSentencesMax = 3;

/**
 * Messages for screen readers: changes only, at most one message every few seconds. Only a headline
 * that says that clients suffer interrupts.
 */
export class Announcer {
  polite = $state.raw('');
  alert = $state.raw('');
  #waiting: string[] = [];
  #timer: ReturnType<typeof setTimeout> | undefined;
  #title: string | null = null;
  #wasLive = false;
  #everLive = false;

  observe({ judgement }: Snapshot): void {
    const before = this.#title;
    if (!judgement || judgement.headline.title === before) return;
    const { title, tone } = judgement.headline;
    this.#title = title;
    this.alert = tone === 'hurt' ? title : '';
    // The first snapshot is the page itself, which screen readers read anyway.
    if (tone !== 'hurt' && before !== null) this.say(title);
  }

  connection(phase: FeedStatus['phase']): void {
    if (phase === 'connecting') return;
    const live = phase === 'live';
    if (live && this.#everLive && !this.#wasLive) this.say('Reconnected to the exporter');
    if (!live && this.#wasLive) this.say('Connection to the exporter lost');
    this.#wasLive = live;
    this.#everLive ||= live;
  }

  say(sentence: string): void {
    if (!this.#waiting.includes(sentence)) this.#waiting.push(sentence);
    if (this.#timer === undefined) this.#flush();
  }

  #flush(): void {
    this.#timer = undefined;
    if (this.#waiting.length === 0) return;
    const more = this.#waiting.length - kSentencesMax;
    const said = this.#waiting.slice(-kSentencesMax).join('. ');
    this.polite = more > 0 ? `${said}. And ${more} more changes` : said;
    this.#waiting = [];
    this.#timer = setTimeout(() => this.#flush(), kQuietMs);
  }
}
