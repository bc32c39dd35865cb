import { expect, test } from 'vitest'
import { sortRecords, understoodBy } from '../../../probe/link/batch.ts'
import { uuidOf } from '../../support/probe/plans.ts'

test('failed attempts go only to a coordinator that knows them, and leave the spool either way', () => {
  const note = { test_id: uuidOf(1), monitor_id: uuidOf(2), started_at: Date.UTC(2026, 0), failure: null }
  const { body, seqs } = sortRecords([{ seq: 1, kind: 'attempt', id: 'one', json: JSON.stringify(note) }])
  expect(seqs).toEqual([1])
  expect(understoodBy({ version: '0.7.0', capabilities: ['attempts'] }, body).attempts).toEqual([note])
  expect(understoodBy({ version: '0.6.0', capabilities: [] }, body)).not.toHaveProperty('attempts')
})
