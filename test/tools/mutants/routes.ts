/** Mutations of route checks: their exclusion from the quorum, their schedule and their reporting. */
import type { Mutant } from './mutant.ts'

const flow = 'test/flow/monitors/routes.test.ts'

export const routeMutants: Mutant[] = [
  {
    name: 'survey-has-results',
    file: 'coordinator/core/ingest/admission.ts',
    find: " && job.cause !== 'routes') return admitted(job)",
    replace: ') return admitted(job)',
    why: 'Mail over one route alone never votes, also where its probe calls it a result.',
    caughtBy: {
      file: flow,
      test: 'a route test never votes > and is rejected if a probe reports it as an ordinary result',
    },
  },
  {
    name: 'route-tests-are-results',
    file: 'coordinator/flow/ingest/ingest.ts',
    find: '    admitted.push(...(await admitResults(sql, probe, batch.results, refused)))',
    replace: `    for (const test of batch.routes ?? []) {
      const owner = (await findMonitorOwners(sql, probe.id, [test.monitor_id])).get(test.monitor_id) ?? ''
      const claimed = { cause: 'job' as const, attempt: 1, first_test_id: null, slot: null, slot_at: null,
      sent_at: null, stages: [], stamp_at: null }
      const boot = { boot_id: batch.boot_id, started_uptime_ms: 1, finished_uptime_ms: 2 }
      admitted.push({ ...test, ...claimed, ...boot, customer_id: owner, generation: 1,
      target_domain: 'customer.example', isDelayedFailure: false })
    }
    admitted.push(...(await admitResults(sql, probe, batch.results, refused)))`,
    why: 'Tests of routes stand apart from results: no vote, no proof and no leg is made of them.',
    caughtBy: {
      file: flow,
      test: 'a route test never votes > however many fail, over all routes and from all regions',
    },
  },
  {
    name: 'probe-tells-routes-as-results',
    file: 'probe/runner/test-result.ts',
    find: "      return { kind: 'route', id, body: routeTestOf(order, state, clock) }",
    replace: `      return {
        kind: 'result',
        id,
        body: resultOf(
          { ...order, kind: 'test', cause: 'job', attempt: 1, generation: null, firstTestId: null,
          slot: null },
          state,
          clock,
          bootId,
        ),
      }`,
    why: 'A probe reports route tests separately from the results that vote.',
    caughtBy: {
      file: 'test/flow/probe/routes.slow.test.ts',
      test: 'a route check of two mail servers > reports a lost message once, with no overdue record, re-test, self-check or late reply',
    },
  },
  {
    name: 'route-falls-back',
    file: 'probe/runner/test-order.ts',
    find: "return order.kind === 'route' ? { ...order.plan.target, host: order.route.mx } : order.plan.target",
    replace: 'return order.plan.target',
    why: 'A mail over one route goes to no other mail server.',
    caughtBy: {
      file: 'test/flow/probe/routes.slow.test.ts',
      test: 'a route check of two mail servers > does not fall back to another server: a stopped one is unreachable',
    },
  },
  {
    name: 'survey-in-an-incident',
    file: 'coordinator/core/monitors/route-checks.ts',
    find: '!settled.includes(decision) || suspected || has_incident',
    replace: "decision === 'pending'",
    why: 'No route check runs during an outage, when every message must count.',
    caughtBy: { file: flow, test: 'a route check > is not run in an incident' },
  },
  {
    name: 'one-failure-is-a-failing-route',
    file: 'coordinator/core/monitors/mail-routes.ts',
    find: 'const routeChecksToFail = 2',
    replace: 'const routeChecksToFail = 1',
    why: 'A route fails with its second check in a row, so a restart of the server does not count.',
    caughtBy: {
      file: 'test/unit/monitors/core-routes.test.ts',
      test: 'a route > of which one mail was lost works still',
    },
  },
]
