// uPlot is one module that no bundler can shake, and it loads the data of Intl when it starts. The
// page uses none of its axes, legend, bars, splines, dates and numbers.
const kUnused = [
  'uPlot.join = join;',
  'uPlot.fmtDate = fmtDate;',
  'uPlot.tzDate  = tzDate;',
  '(paths.bars    = bars);',
  '(paths.spline  = monotoneCubic);',
  'const localTz = new Intl.DateTimeFormat().resolvedOptions().timeZone;',
  "const numFormatter = new Intl.NumberFormat(domEnv ? nav.language : 'en-US');",
];
const kReplaced = [
  ...kUnused.map((text) => [text, '']),
  ['numFormatter.format(val)', 'String(val)'],
  ['showLegend = legend.show;', 'showLegend = false;'],
  ['axesConverged = axesCalc(cycleNum);', 'axesConverged = true;'],
  ['axes: drawAxesGrid,', 'axes: () => {},'],
];

/** For vite. Fails the build if another version of uPlot lacks one of the statements. */
export function trimUplotPlugin() {
  return {
    name: 'trim-uplot',
    apply: 'build',
    transform(code, id) {
      if (!id.endsWith('/uPlot.esm.js')) return undefined;
      return kReplaced.reduce((rest, [text, instead]) => {
        if (!rest.includes(text)) throw new Error(`uPlot no longer has: ${text}`);
        return rest.replace(text, instead);
      }, code);
    },
  };
}
