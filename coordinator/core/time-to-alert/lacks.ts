/**
 * What may be missing for a promise (time-to-alert.ts). `return`: no mail has come back yet. `proof`: enough
 * vantages work, but too few can prove that a failure is not their own. `running`: it is paused.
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
