/** A new queue is not forgotten where all queues are listed. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { declareQueues, type QueueContext } from '../../../coordinator/process/queues.ts'
import { checkout } from '../../support/checkout.ts'
import { addItemTo } from './due-items.ts'

test('due-items.ts and the manual have every queue', () => {
  // Declaring a queue uses nothing of its context.
  const queues = declareQueues({ database: {} } as QueueContext).map(({ rows }) => rows)
  expect(Object.keys(addItemTo).toSorted()).toEqual(queues.map(({ queue }) => queue).toSorted())
  const page = readFileSync(join(checkout, 'docs/internals/background-work.md'), 'utf8')
  for (const { queue, table, column } of queues)
    expect(page).toContain(`|\`${queue}\`|\`${column === null ? table : `${table}.${column}`}\`|`)
})
