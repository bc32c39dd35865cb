import { expect, test } from 'vitest'
import { systemRuntime } from '../../../common/runtime.ts'

test('a timer never fires early', async () => {
  for (let delayMs = 0; delayMs < 8; delayMs += 0.3) {
    const setAtMs = systemRuntime.monotonicMs()
    await new Promise<void>((resolve) => systemRuntime.setTimer(delayMs, resolve))
    expect(systemRuntime.monotonicMs() - setAtMs).toBeGreaterThanOrEqual(delayMs)
  }
})
