import { defineConfig } from 'vitest/config'
import { isUnhandledDriverError } from './coordinator/store/db/errors.ts'
import { ciReporter } from './test/support/ci-reporter.ts'
import { shareCompileCache } from './test/support/compile-cache.ts'
import { patienceMs } from './test/support/patience.ts'
import { ScenariosFirst } from './test/support/sequencer.ts'

shareCompileCache()

const shared = {
  setupFiles: ['test/support/seeded.setup.ts'],
  isolate: false,
  // Tests make much short-lived garbage, which a larger young generation collects less often.
  execArgv: ['--min-semi-space-size=64', '--max-semi-space-size=64'],
  testTimeout: 4 * patienceMs,
  hookTimeout: 4 * patienceMs,
  // Less than a minute, so that a missing wake-up is not hidden by work that runs every minute anyway.
  expect: { poll: { timeout: patienceMs / 2 } },
}
const withDatabase = {
  ...shared,
  globalSetup: ['test/support/database/embedded-postgres.global.ts'],
}
const withDashboard = { ...withDatabase, globalSetup: [...withDatabase.globalSetup, 'test/support/built.ts'] }

/** Files that mostly wait for real processes and timers, or that sweep over many cases. */
const slow = '**/*.slow.test.ts'

/** Tests of our own tools and examples, and further journeys through what the gate already tests. */
const nightly = '**/*.nightly.test.ts'

/**
 * `npm test` runs `pure` and `flow`, and the gate all but `nightly`. PostgreSQL is started only when a file
 * needs it.
 */
export const projects: { name: string; include: string[]; exclude?: string[] }[] = [
  { name: 'pure', include: ['test/{unit,scenarios}/**/*.test.ts'], exclude: [slow], ...shared },
  { name: 'flow', include: ['test/flow/**/*.test.ts'], exclude: [slow, nightly], ...withDatabase },
  { name: 'slow', include: [`test/flow/${slow}`], ...withDatabase },
  { name: 'sim', include: ['test/sim/**/*.test.ts', `test/{unit,scenarios}/${slow}`], ...shared },
  { name: 'browser', include: ['test/e2e/**/*.test.ts'], exclude: [nightly], ...withDashboard },
  { name: 'nightly', include: [`test/{e2e,flow}/${nightly}`], ...withDashboard },
]

export default defineConfig({
  test: {
    // On two cores, a third would only delay timing tests.
    maxWorkers: 2,
    // A worker saves the compile cache as it exits.
    teardownTimeout: patienceMs,
    sequence: { sequencer: ScenariosFirst },
    // A terminal shows how far the run is. The log of a passing run has only its totals.
    reporters: [process.stdout.isTTY ? 'default' : 'minimal', ciReporter],
    silent: 'passed-only',
    // The coordinator's process ignores this error too, but tests run coordinators without its handler.
    onUnhandledError: (error) => !isUnhandledDriverError(error),
    // Node runs the sources directly, as in production. That is also faster than Vite's transformed code.
    experimental: { viteModuleRunner: false, nodeLoader: false },
    projects: projects.map((test) => ({ test })),
  },
})
