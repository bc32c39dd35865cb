/** Default monitor settings for tests: the product's defaults, and three locations. */
export const sampleTimes = {
  period_s: 1200,
  timeout_s: 600,
  slow_s: 120,
  retest_wait_s: 30,
  hard_confirm_s: 180,
  open_period_s: 300,
}

export const sampleRules = { ...sampleTimes, vantages: 3, quorum: 2, mode: 'seed' as const }
