import type { Plugin } from 'vite';

export function trimUplotPlugin(): Plugin;
