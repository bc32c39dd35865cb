/** The facts of a mail system go into each alert, on the thread that sends them. */
import { expect, test } from 'vitest'
import { type Member, systemFacts } from '../../../coordinator/core/monitors/mail-system.ts'

test('each monitor of a large mail system is looked at only a few times', () => {
  let looks = 0
  const members = Array.from(
    { length: 100 },
    (_, index): Member => ({
      monitor_id: String(index),
      name: `Acme mail ${index}`,
      get kind() {
        looks += 1
        return 'smtp' as const
      },
      decision: 'down',
      passed_ms: null,
      incident: { kind: 'down', since_ms: 0, down_ms: 1 },
    }),
  )
  const own = { monitor_id: '0', name: 'Acme mail 0', kind: 'smtp' } as const
  expect(systemFacts('Acme mail', own, members).others.down).toHaveLength(99)
  expect(looks).toBeLessThan(10 * members.length)
})
