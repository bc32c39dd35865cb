import { join } from 'node:path'
import { defineConfig } from 'vitest/config'
import { isUnhandledDriverError } from './coordinator/store/db/errors.ts'
import { ciReporter } from './test/support/ci-reporter.ts'

// Share Node's compile cache between all workers and the processes that tests start.
process.env.NODE_COMPILE_CACHE ??= join(import.meta.dirname, '.vitest/compiled')

const shared = {
  setupFiles: ['test/support/seeded.setup.ts'],
  isolate: false,
  // The default of 1 s is too short for a busy machine, and only a failing test waits this long.
  expect: { poll: { timeout: 15_000 } },
}
const withDatabase = {
  ...shared,
  globalSetup: ['test/support/database/embedded-postgres.global.ts'],
  testTimeout: 60_000,
  hookTimeout: 60_000,
}

const withDashboard = {
  ...withDatabase,
  globalSetup: [...withDatabase.globalSetup, 'test/support/browser/dashboard.global.ts'],
}

/** For projects that keep both cores busy, which would delay the slow flow tests. */
const last = { sequence: { groupOrder: 1 } }

/** These take longest, mostly waiting for real processes and timers. */
const slowFlows = [
  'test/flow/access/fair-queues.test.ts',
  'test/flow/aggregate-reports/mailbox.test.ts',
  'test/flow/alerting/{evaluate-notifications,team,transcripts}.test.ts',
  'test/flow/notifications/self-monitoring.test.ts',
  'test/flow/api/worker-pool.test.ts',
  'test/flow/bin/commands.test.ts',
  'test/flow/config/billing-guide.test.ts',
  'test/flow/common/slow-dns.test.ts',
  'test/flow/db/{backup,change-version,coordinator-start,dial-hosts,dial-tls,embedded,pgbouncer,replica}.test.ts',
  'test/flow/db/{connection-limit,daily-backup-priority,reconnect}.test.ts',
  'test/flow/fleet/{evaluate-fleet,serve}.test.ts',
  'test/flow/incidents/{confirmed-outages,evaluate-backlog,evaluate-other-customers,evaluate-past}.test.ts',
  'test/flow/incidents/mail-systems.test.ts',
  'test/flow/monitors/{logins,oauth,pauses,presets}.test.ts',
  'test/flow/probe/{checks,inbox-imap,mailbox,process,relay,round-trip,routes}.test.ts',
  'test/flow/recovery/*.test.ts',
  'test/flow/responder/{agent-imap,imail,install,install-lists,pipe,sh}.test.ts',
]

/** Too long for the 20 minutes of `.ci/run`, and about what seldom changes. `npm run test:all` runs them. */
const long = [
  'test/e2e/{aggregate-reports,dev,reverse-proxy,settings}.test.ts',
  'test/flow/config/billing-guide.test.ts',
  'test/flow/db/{change-version,dial-hosts,pgbouncer,replica}.test.ts',
  'test/flow/recovery/{demo,root-key,serve,slow-start}.test.ts',
  'test/flow/responder/install-lists.test.ts',
]

/** It sweeps over every start time of an outage, as the simulator does. */
const slowScenarios = ['test/scenarios/evaluation-bound.test.ts']

/**
 * `npm test` runs `pure` and `flow`, `npm run test:long` runs `long`, and `npm run test:slow` the others.
 * PostgreSQL is started only when a file needs it. There are two workers, because on two cores a third would
 * only delay timing tests.
 */
export default defineConfig({
  test: {
    maxWorkers: 2,
    // A passing run prints only its totals. `--reporter=default` lists the files with their times.
    reporters: ['minimal', ciReporter],
    silent: 'passed-only',
    // The coordinator's process ignores this error too, but tests run coordinators without its handler.
    onUnhandledError: (error) => !isUnhandledDriverError(error),
    // Node runs the sources directly, as in production. That is also faster than Vite's transformed code.
    experimental: { viteModuleRunner: false, nodeLoader: false },
    projects: [
      {
        test: {
          name: 'pure',
          include: ['test/{unit,scenarios}/**/*.test.ts'],
          exclude: slowScenarios,
          testTimeout: 20_000,
          ...shared,
        },
      },
      { test: { name: 'flow', include: ['test/flow/**/*.test.ts'], exclude: slowFlows, ...withDatabase } },
      { test: { name: 'slow-flow', include: slowFlows, exclude: long, ...withDatabase } },
      {
        test: {
          name: 'sim',
          include: ['test/sim/**/*.test.ts', ...slowScenarios],
          testTimeout: 20_000,
          ...shared,
          ...last,
        },
      },
      {
        test: {
          name: 'browser',
          include: ['test/e2e/**/*.test.ts'],
          exclude: long,
          ...withDashboard,
          ...last,
        },
      },
      { test: { name: 'long', include: long, ...withDashboard, ...last } },
    ],
  },
})
