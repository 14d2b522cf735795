/** The page's icons, each as one path that is stroked in a box of 16 by 16. */
export const kIcons = {
  ok: 'M3.5 8.5l3 3 6-7',
  no: 'M4.5 4.5l7 7M11.5 4.5l-7 7',
  warn: 'M8 3.3v5.5M8 12.2v.3',
  unsure: 'M5.6 5.8a2.4 2.4 0 1 1 3.7 2C8.5 8.3 8 8.7 8 9.6M8 12.2v.3',
  down: 'M5 6.5l3 3 3-3',
  next: 'M3 8h10M9.5 4.5 13 8l-3.5 3.5',
  table: 'M1.5 2.5h13v11h-13zM1.5 6.2h13M1.5 9.8h13M6 6.2v7.3',
  renew: 'M13 8a5 5 0 0 1-8.9 3.1M3 8a5 5 0 0 1 8.9-3.1M12.3 2.3v2.9H9.4M3.7 13.7v-2.9h2.9',
  busy: 'M8 2.5A5.5 5.5 0 1 1 2.5 8',
  bell: 'M3 11.5h10l-1.3-2V6.7a3.7 3.7 0 0 0-7.4 0v2.8zM6.8 13.5h2.4',
  bolt: 'M9 2 4 9h4l-1 5 5-7H8z',
  eye: 'M1.5 8Q4 3.8 8 3.8T14.5 8Q12 12.2 8 12.2T1.5 8M8 6.5a1.5 1.5 0 1 0 .01 0',
  more: 'M3 8h.2M8 8h.2M13 8h.2',
  clock: 'M8 2.5a5.5 5.5 0 1 0 .01 0M8 5v3.2l2 1.2',
  open: 'M8 3a5 5 0 1 0 .01 0',
  copy: 'M6 6h7.5v7.5H6zM3.5 10h-1V2.5H10v1',
  save: 'M8 2.5V10M5 7l3 3 3-3M3 13.5h10',
  play: 'M5.5 3.5v9l7-4.5z',
  pause: 'M5.5 4v8M10.5 4v8',
} as const;

export type IconName = keyof typeof kIcons;
