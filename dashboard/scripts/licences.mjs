// The licences of the npm packages that the bundler put into the page.
import { readFileSync, readdirSync } from 'node:fs';

/**
 * The licence's text for each package that one of these files belongs to.
 * @param {string[]} files
 * @returns {Map<string, string>}
 */
export function licencesOf(files) {
  const found = new Map();
  for (const file of [...files].sort()) {
    const [folder, name] = /\/.*\/node_modules\/((?:@[^/]+\/)?[^/]+)/.exec(file) ?? [];
    if (!name || found.has(name)) continue;
    const licence = readdirSync(folder).find((entry) => /^licen[cs]e/i.test(entry));
    if (!licence) throw new Error(`the npm package ${name} has no licence file`);
    const { version } = JSON.parse(readFileSync(`${folder}/package.json`, 'utf8'));
    const text = readFileSync(`${folder}/${licence}`, 'utf8');
    // An HTML parser drops carriage returns, and the script's hash in a report would not match.
    found.set(name, `${name} ${version}\n\n${text.replaceAll('\r', '').trim()}\n`);
  }
  return found;
}

/**
 * Writes them to licences/, and also to the end of the script, which every HTML report carries.
 * @returns {import('vite').Plugin}
 */
export function licencesPlugin() {
  return {
    name: 'faultline-licences',
    generateBundle(_options, bundle) {
      for (const chunk of Object.values(bundle)) {
        if (chunk.type !== 'chunk' || !chunk.isEntry) continue;
        const licences = licencesOf(
          Object.values(bundle).flatMap((one) => (one.type === 'chunk' ? one.moduleIds : [])),
        );
        for (const [name, source] of licences) {
          const fileName = `licences/npm-${name.replace('/', '-')}.txt`;
          this.emitFile({ type: 'asset', fileName, source });
        }
        const texts = [...licences.values()].join('\n').replaceAll('*/', '* /');
        chunk.code += `\n/*! Faultline is under the Apache License 2.0. It includes:\n\n${texts}*/\n`;
      }
    },
  };
}
