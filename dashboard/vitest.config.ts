// Apart from vite.config.ts, so that building the web UI needs none of the devDependencies.
import { appendFileSync, globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { svelteTesting } from '@testing-library/svelte/vite';
import { mergeConfig, type ViteUserConfig } from 'vitest/config';
import type { Reporter } from 'vitest/node';
import build from './vite.config.ts';

/** Adds each skipped test to the list that tools/test prints at its end, and fails on in CI. */
const skipLog: Reporter = {
  onTestRunEnd(modules) {
    const path = process.env['FAULTLINE_SKIP_LOG'];
    if (path === undefined) return;
    for (const test of modules.flatMap((file) => [...file.children.allTests('skipped')])) {
      appendFileSync(path, `NOT RUN  page: ${test.fullName}\n`);
    }
  },
};

const all = 'test/**/*.test.ts';
/** These render into the document and mock modules, so each needs an environment of its own. */
const ofComponents = globSync(all, { cwd: import.meta.dirname }).filter((file) =>
  readFileSync(join(import.meta.dirname, file), 'utf8').includes('@testing-library/svelte'),
);

const tests: ViteUserConfig = {
  test: {
    environment: 'happy-dom',
    projects: [
      // Setting up an environment takes longer than most files of tests, so those share one.
      {
        extends: true,
        test: { name: 'shared', include: [all], exclude: ofComponents, isolate: false },
      },
      {
        extends: true,
        plugins: [svelteTesting()],
        test: { name: 'components', include: ofComponents },
      },
    ],
    setupFiles: ['test/setup.ts'],
    restoreMocks: true,
    reporters: ['default', skipLog],
    // `--changed` follows only imports, but tests and plugins also read these files.
    forceRerunTriggers: ['**/{dashboard,schema,scenarios}/**'],
    // For a machine that does much else; nothing here waits.
    testTimeout: 60_000,
  },
};

export default mergeConfig(build, tests);
