/**
 * What can be missing for a maximum time to alert (time-to-alert.ts). `return`: no test has passed yet.
 * `proof`: enough locations work, but too few can run a self-check. `running`: the monitor is paused.
 */
export const lacks = [
  'running',
  'policy',
  'contact',
  'gateway',
  'gateway_answer',
  'return',
  'vantages',
  'proof',
] as const
export type Lack = (typeof lacks)[number]
