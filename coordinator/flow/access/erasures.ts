import { claimErasures, eraseNextBatch, erasures } from '../../store/access/erasures.ts'
import { oneByOne, type Queue } from '../queues/queue.ts'

export const erasureQueue = (): Queue<{ id: string }> => ({
  rows: erasures,
  title: 'Erasure',
  claim: claimErasures,
  keyOf: ({ id }) => id,
  handle: oneByOne((tx, { id }) => eraseNextBatch(tx.sql, id)),
})
