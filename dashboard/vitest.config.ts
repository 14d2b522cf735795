// Apart from vite.config.ts, so that building the web UI needs none of the devDependencies.
import { svelteTesting } from '@testing-library/svelte/vite';
import { mergeConfig, type ViteUserConfig } from 'vitest/config';
import build from './vite.config.ts';

const tests: ViteUserConfig = {
  plugins: [svelteTesting()],
  test: {
    environment: 'happy-dom',
    include: ['test/**/*.test.ts'],
    setupFiles: ['test/setup.ts'],
    restoreMocks: true,
    // For a machine that does much else; nothing here waits.
    testTimeout: 60_000,
  },
};

export default mergeConfig(build, tests);
