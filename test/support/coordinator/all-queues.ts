/** Every queue, with its heavy tasks in the test's own process. */
import type { DatabaseContext } from '../../../coordinator/flow/context.ts'
import type { QueueContext } from '../../../coordinator/process/queues.ts'
import { testSetup } from './api.ts'
import { withHeavyWork } from './heavy-work.ts'
import { testKeys } from './settings.ts'

export function queueContextOf(given: DatabaseContext): QueueContext {
  const context = withHeavyWork({
    ...given,
    settings: given.settings as QueueContext['settings'],
    keys: { rootX: '', rootKid: '' },
    secretKeys: testKeys,
    setup: testSetup(),
  })
  return { ...context, alertWork: context.heavyWork, signal: new AbortController().signal }
}
