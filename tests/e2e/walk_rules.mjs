// What must hold of the page after every step of the random walk. Each rule returns what is wrong,
// or nothing. The functions that are given to `evaluate` run in the browser.
import { isDeepStrictEqual } from 'node:util';

/** The names of the controls that change the cluster. */
const kActs =
  /^(Break…|Heal|(Stop|Start|Kill|Pause|Isolate|Partition|Leave) (n\d|region|a node)|End|Run|Add 1|Read$|Next)/;
const kRawId = /\b[fei]-[0-9a-f]{4,}|\b[a-z]+_(ms|s|mb|kbit|ids?)\b|\b(region|zone)=\w+/;

/** Runs in each page before its own script. It notes what a look after the step would miss. */
export function instrument() {
  const noted = (window.noted = { past: [], watching: [], flips: [] });
  window.modeOf = () =>
    /[?&]at=/.test(location.search) ? 'past' : /watch=1/.test(location.search) ? 'watching' : '';
  const send = window.fetch;
  window.fetch = (url, options) => {
    if ((options?.method ?? 'GET') !== 'GET') noted[window.modeOf()]?.push(`it sent to ${url}`);
    return send(url, options);
  };
  let [button, text] = [null, ''];
  new MutationObserver(() => {
    const now = document.querySelector('#lesson-next.next');
    if (now && now === button && now.textContent !== text && now.ariaDisabled === 'false')
      noted.flips.push(`"${text}" became "${now.textContent}" and stayed enabled`);
    [button, text] = [now, now?.textContent];
  }).observe(document, { subtree: true, childList: true, characterData: true, attributes: true });

  window.nameOf = (one) => (one.ariaLabel ?? one.textContent).replace(/\s+/g, ' ').trim();
  window.controls = () =>
    [
      ...(document.querySelector('dialog[open]') ?? document).querySelectorAll(
        'button, a[href], input, select, summary',
      ),
    ].filter(
      (one) =>
        one.checkVisibility({ visibilityProperty: true }) &&
        !one.matches('[aria-disabled=true], :disabled, .sr-only, .skip'),
    );
  const middleOf = (one) => {
    const { left, top, width, height } = one.getClientRects()[0] ?? one.getBoundingClientRect();
    return [left + width / 2, top + height / 2];
  };
  /** Returns what lies over an element; null if nothing does. A menu or a tooltip may. */
  window.coverOf = (one) => {
    const top = document.elementFromPoint(...middleOf(one));
    const isFree =
      (one.closest('label') ?? one).contains(top) || top?.closest('.menu, [role=tooltip]');
    return isFree ? null : (top?.outerHTML.slice(0, 80) ?? 'the edge of the window');
  };
  /** Scrolls to a control if that is needed, and returns where to press it. */
  window.reach = (one) => {
    for (const block of ['center', 'start', 'end'])
      if (window.coverOf(one)) one.scrollIntoView({ block, inline: 'nearest' });
    return middleOf(one);
  };
}

function cannotAct(mode) {
  return async ({ tab }) => {
    const { sent, names } = await tab.evaluate(
      (wanted) => ({
        sent: window.noted[wanted][0],
        // A saved scenario's title, such as "Stop n5", only chooses that scenario.
        names: (window.modeOf() === wanted ? window.controls() : [])
          .filter((one) => !one.matches('[data-testid=scenario-choice]'))
          .map(window.nameOf),
      }),
      mode,
    );
    const offered = names.find((name) => kActs.test(name));
    const hasPanel =
      names.length > 0 && (await tab.getByText('Break something', { exact: true }).count());
    return sent ?? (offered ? `it offers "${offered}"` : hasPanel ? 'it shows Break' : null);
  };
}

function coveredControl({ tab }) {
  return tab.evaluate(() => {
    const hidden = window.controls().filter(window.coverOf);
    const scrolled = [...document.querySelectorAll('html, main *, aside *')]
      .filter((one) => one.scrollHeight > one.clientHeight || one.scrollWidth > one.clientWidth)
      .map((one) => [one, one.scrollLeft, one.scrollTop]);
    const covered = hidden.find((one) => window.reach(one) && window.coverOf(one));
    const wrong = covered && `"${window.nameOf(covered)}" is under ${window.coverOf(covered)}`;
    for (const [one, left, top] of scrolled) one.scrollTo(left, top);
    return wrong;
  });
}

/** Code, as in a scenario's file, may have raw names. */
async function rawId({ tab }) {
  const text = await tab.evaluate(() => {
    const code = [...document.querySelectorAll('pre, code')].map((one) => one.innerText);
    const prose = code.reduce((all, one) => all.replace(one, ''), document.body.innerText);
    return [prose, ...window.controls().map(window.nameOf)].join('\n');
  });
  return text.split('\n').find((line) => kRawId.test(line));
}

function wrongAddress({ tab }) {
  return tab.evaluate(() => {
    const textOf = (selector) => document.querySelector(selector)?.textContent ?? '';
    const at = Number(new URLSearchParams(location.search).get('at'));
    const [mode, shown] = [textOf('[data-testid=mode]'), textOf('header time') + textOf('h1')];
    if (at > 0 !== (mode === 'Replay')) return `${location.search} shows ${mode}`;
    const times = [at - 1, at].map((one) => new Date(one).toTimeString().slice(0, 8));
    const isPlaying = document.querySelector('[aria-label=Pause]');
    return (
      at > 0 &&
      !isPlaying &&
      !times.some((one) => shown.includes(one)) &&
      `${times[1]} shows ${shown}`
    );
  });
}

/** "Loss of n2" is the bar of a node that is back, so the present must move away from its end. */
function endlessLoss({ tab }) {
  return tab.evaluate(() => {
    const now = document.querySelector('.plot > .later')?.getBoundingClientRect().left;
    const bar = [...document.querySelectorAll('li.trouble')].find(
      (one) =>
        one.textContent.includes('Loss of') &&
        Math.abs(one.querySelector('.done')?.getBoundingClientRect().right - now) < 1,
    );
    return bar && window.modeOf() !== 'past' && `"${bar.textContent.trim()}" lasts until now`;
  });
}

/** The subject of a chapter is its progress, its clients, or else the nodes. */
export function hiddenSubject({ tab }) {
  return tab.evaluate(() => {
    const find = (selector) => document.querySelector(selector);
    // A partition shows clients in every chapter, but only two chapters are about them.
    const hasClients = /write|Partition/.test(find('.lesson .open h3')?.textContent);
    const subject =
      find('[data-testid=rebuild]') ??
      (hasClients ? find('[data-testid=side-clients] .head') : null) ??
      find('[data-node]');
    // What the reader has unfolded may lie over it.
    const isOpen =
      document.querySelector('.lesson .open') &&
      !document.querySelector('dialog, .lesson [aria-expanded=true]');
    const cover = isOpen && subject && window.coverOf(subject);
    return cover && `${subject.outerHTML.slice(0, 60)} is under ${cover}`;
  });
}

/** Returns what a page says, without the figures that move with the clock. */
function look({ tab }) {
  return tab.evaluate(() => {
    const texts = (selector) =>
      [...document.querySelectorAll(selector)].map((one) =>
        one.textContent.replace(/\b\d[\d:.,]*/g, '#').trim(),
      );
    return {
      address: location.search,
      nodes: texts('[data-testid=word]'),
      titles: texts('h1, .sheet h2, .details > section > .cap h2, .lesson .open h3'),
      button: texts('#lesson-next'),
      bars: document.querySelector('[data-testid=axis]') && texts('li.trouble b').sort(),
    };
  });
}

export async function differenceOf(open, fresh) {
  const [one, other] = await Promise.all([look(open), look(fresh)]);
  // The reader may have folded the time axis.
  if (!one.bars || !other.bars) one.bars = other.bars;
  return !isDeepStrictEqual(one, other) && `${JSON.stringify(one)} is ${JSON.stringify(other)}`;
}

export const kRules = {
  'the past cannot act': cannotAct('past'),
  'a page that watches cannot act': cannotAct('watching'),
  'the address says what is shown': wrongAddress,
  'a loss ends when its node is back': endlessLoss,
  'no control is covered': coveredControl,
  'no raw id is shown': rawId,
  'the lesson’s button rests when it changes': ({ tab }) =>
    tab.evaluate(() => window.noted.flips[0]),
};
