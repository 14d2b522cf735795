// Apart from vite.config.ts, so that building the web UI needs none of the devDependencies.
import { appendFileSync } from 'node:fs';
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

const tests: ViteUserConfig = {
  plugins: [svelteTesting()],
  test: {
    environment: 'happy-dom',
    include: ['test/**/*.test.ts'],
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
