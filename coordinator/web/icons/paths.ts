/** Line icons on a grid of 24 units. They are decoration, so each needs a label beside it. */
export const paths = {
  pulse: 'M3 12h4l2.5-7 5 14 2.5-7h4',
  warning: 'M12 4 21 19.5H3ZM12 10v4m0 2.7v.1',
  chart: 'M4 20h16M7 16v-5m5 5V5m5 11V8',
  bell: 'M4.5 17h15L18 14v-4a6 6 0 0 0-12 0v4ZM10 20.5h4',
  people: 'M9 5a3.2 3.2 0 1 0 .01 0ZM3 20a6 5.5 0 0 1 12 0M16 5.5a3 3 0 0 1 0 5.6M18 15a5.5 5.5 0 0 1 3 5',
  sliders: 'M4 7h8m5 0h3M4 17h3m5 0h8M14.5 4.5a2.5 2.5 0 1 0 .01 0ZM9.5 14.5a2.5 2.5 0 1 0 .01 0Z',
  search: 'M10.5 4a6.5 6.5 0 1 0 .01 0ZM15.5 15.5 20 20',
  help: 'M12 3a9 9 0 1 0 .01 0ZM9.5 9.5a2.5 2.5 0 1 1 3.7 2.2c-.8.4-1.2 1-1.2 1.8m0 3v.1',
  menu: 'M4 7h16M4 12h16M4 17h16',
  globe: 'M12 3a9 9 0 1 0 .01 0ZM3 12h18M12 3c-5 5-5 13 0 18 5-5 5-13 0-18',
  server: 'M4 4.5h16v6H4ZM4 13.5h16v6H4ZM7.5 7.5h.1M7.5 16.5h.1',
  queue: 'M4 6h16M4 10h16M4 14h10M4 18h6m7-2 3 2-3 2',
  inbox: 'M3.5 13 6 5h12l2.5 8v6h-17ZM3.5 13h5l1 2.5h5l1-2.5h5',
  reply: 'M9 5 4 10l5 5M4 10h10a6 6 0 0 1 6 6v3',
  mail: 'M3.5 5.5h17v13h-17ZM3.5 7l8.5 6 8.5-6',
  send: 'M20.5 3.5 3.5 10.5l7 3 3 7ZM10.5 13.5l10-10',
}

export type IconName = keyof typeof paths
