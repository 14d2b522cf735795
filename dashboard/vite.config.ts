import { svelte } from '@sveltejs/vite-plugin-svelte';
import { defineConfig } from 'vite';
import { licencesPlugin } from './scripts/licences.mjs';
import { scenariosPlugin } from './scripts/scenarios.mjs';
import { streamSchemaPlugin } from './scripts/stream_schema.mjs';

// Where `npm run dev` sends API calls.
const exporter = process.env['FAULTLINE_DEV_EXPORTER'] ?? 'http://127.0.0.1:8095';
const chaosd = process.env['FAULTLINE_DEV_CHAOSD'] ?? 'http://127.0.0.1:8096';

export default defineConfig({
  // Relative addresses, so that the page also works under a sub-path.
  base: './',
  plugins: [svelte(), scenariosPlugin(), streamSchemaPlugin(), licencesPlugin()],
  build: {
    target: 'es2022',
    // The first versions with light-dark().
    cssTarget: ['chrome123', 'edge123', 'firefox120', 'safari17.5'],
    // The content security policy forbids data: URLs.
    assetsInlineLimit: 0,
    modulePreload: false,
    // Reports carry the one script and the one style sheet that lie directly in assets/.
    cssCodeSplit: false,
    rolldownOptions: {
      output: {
        chunkFileNames: 'assets/later/[name]-[hash].js',
        assetFileNames: ({ names }) =>
          `assets/${names[0]?.endsWith('.css') ? '' : 'later/'}[name]-[hash][extname]`,
      },
    },
  },
  server: {
    proxy: {
      '/ws': { target: exporter, ws: true },
      '/api/chaos': { target: chaosd },
      '/api/v1': { target: exporter },
    },
  },
});
