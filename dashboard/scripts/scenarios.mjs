// The scenarios that ship (scenarios/*.yaml) as JSON, so that the page needs no YAML parser.
import { readdirSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { load } from 'js-yaml';

const kFolder = fileURLToPath(new URL('../../scenarios/', import.meta.url));

/** The keys of a file are those of `faultline run`; chaosd's are in schema/chaos-api.yaml. */
export function readScenario(text) {
  const {
    title,
    method,
    'steady-state': steady,
    expect,
    abort,
    workload,
    checks,
    accept,
  } = load(text);
  const order = { name: title, steps: method };
  if (steady) order.steady_state = steady;
  if (expect) order.expect = expect;
  if (abort) order.abort = abort;
  // Kept, so that the page refuses it and does not run it without them.
  if (workload) order.workload = workload;
  if (checks) order.checks = checks;
  const comment = [...text.matchAll(/^# ?(.*)$/gm)].map(([, line]) => line);
  const learn = comment.findIndex((line) => line.startsWith('Learn: '));
  const teaches = learn < 0 ? '' : comment.slice(learn).join(' ').replace('Learn: ', '').trim();
  const summary = comment.find((line) => !line.startsWith('yaml-'))?.replace(/ Replace the .*/, '');
  return {
    title,
    summary,
    accept,
    teaches: teaches.charAt(0).toUpperCase() + teaches.slice(1),
    order,
  };
}

export function readScenarios(folder = kFolder) {
  const names = readdirSync(folder).filter((name) => name.endsWith('.yaml'));
  return names
    .sort()
    .map((name) => ({
      ...readScenario(readFileSync(`${folder}/${name}`, 'utf8')),
      shippedAs: name.replace('.yaml', ''),
    }));
}

/** For vite: `import scenarios from 'virtual:scenarios'`. */
export function scenariosPlugin() {
  const id = 'virtual:scenarios';
  return {
    name: 'scenarios',
    resolveId: (source) => (source === id ? `\0${id}` : undefined),
    load: (resolved) =>
      resolved === `\0${id}` ? `export default ${JSON.stringify(readScenarios())}` : undefined,
  };
}
