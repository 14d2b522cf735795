export const kTypesFile: string;
export function generate(): Promise<string>;
export const kChaosTypesFile: string;
export function generateChaos(): Promise<string>;
