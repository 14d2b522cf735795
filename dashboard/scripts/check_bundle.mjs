// Fails the build when the files that index.html loads are larger than the budget (gzip -9).
import { readFile, readdir } from 'node:fs/promises';
import { fileURLToPath } from 'node:url';
import { gzipSync } from 'node:zlib';

const kBudget = { js: 130 * 1024, css: 15 * 1024 };

const dist = new URL('../dist/', import.meta.url);
const html = await readFile(new URL('index.html', dist), 'utf8');
const problems = [];
const sizes = { js: 0, css: 0 };
for (const [, path] of html.matchAll(/(?:src|href)="\.\/([^"]+\.(?:js|css))"/g)) {
  const kind = path.endsWith('.js') ? 'js' : 'css';
  const file = await readFile(new URL(path, dist));
  sizes[kind] += gzipSync(file, { level: 9 }).length;
  // Reports carry both inline (common/report/page.hpp).
  if (/<\/?(script|style)/i.test(file)) problems.push(`${path} cannot be put into a report`);
  if (/\b(from|import)\s*["'`]\.\//.test(file)) problems.push(`${path} needs another script to start`);
}
for (const [kind, budget] of Object.entries(kBudget)) {
  console.log(`${kind}: ${(sizes[kind] / 1024).toFixed(1)} KB gzip of ${budget / 1024} KB`);
  if (sizes[kind] > budget) problems.push(`${kind} is over its budget`);
}
if (sizes.js === 0 || sizes.css === 0)
  problems.push('index.html loads no script or no style sheet');
// The content security policy blocks these.
if (/<script(?![^>]*\ssrc=)|<style|\sstyle=|\son\w+=/.test(html))
  problems.push('index.html has inline code or style');
const assets = (await readdir(new URL('assets/', dist))).map((name) => name.replace(/.*\./, ''));
if (assets.sort().join() !== 'css,js,later')
  problems.push('assets/ must have one script and one style sheet, which reports carry');
for (const problem of problems) console.error(`${fileURLToPath(dist)}: ${problem}`);
process.exit(problems.length > 0 ? 1 : 0);
