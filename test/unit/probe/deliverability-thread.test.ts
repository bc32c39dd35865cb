import { join } from 'node:path'
import { describe, expect, it, onTestFinished } from 'vitest'
import { hourMs } from '../../../common/durations.ts'
import { Sampling } from '../../../probe/deliverability/sampling.ts'
import type { Reply } from '../../../probe/deliverability/tasks.ts'
import { hangMs, idleMs, restartMs, ThreadHost } from '../../../probe/deliverability/thread-host.ts'
import { FakeRuntime } from '../../support/fake-runtime.ts'
import { recordingLogger, returnAddress } from '../../support/probe/probe-parts.ts'

describe('the deliverability thread', () => {
  function host() {
    const runtime = new FakeRuntime()
    const { logger, logged } = recordingLogger()
    const settings = { dnsServers: [], allowTargets: [], proxyVariables: {} }
    const file = join(import.meta.dirname, '../../support/probe/faulty-thread.ts')
    const thread = new ThreadHost({ runtime, settings, sender: () => returnAddress, logger, file })
    onTestFinished(() => thread.stop())
    return { runtime, thread, logged, run: (domain: string) => thread.run('message', { domain } as Reply) }
  }

  it('starts on demand, survives a failed task, and ends when idle', async () => {
    const { runtime, thread, run } = host()
    expect(thread.starts).toBe(0)
    expect(await Promise.all([run('error'), run('fine')])).toEqual([undefined, 'done'])
    runtime.advance(idleMs - 1)
    await run('fine')
    expect(thread.starts).toBe(1)
    runtime.advance(idleMs)
    expect(await run('fine')).toBe('done')
    expect(thread.starts).toBe(2)
  })

  it.for([
    ['crash', 'crashed on purpose'],
    ['leak', 'memory limit'],
    ['hang', 'did not answer in time'],
  ] as const)('is restarted after a %s, with a pause', async ([error, text]) => {
    const { runtime, thread, logged, run } = host()
    const lost = Promise.all([run(error), run('fine')])
    await runtime.advanceAsync(error === 'hang' ? hangMs : 0)
    expect(await lost).toEqual([undefined, undefined])
    await logged(text)
    const next = run('fine')
    await runtime.advanceAsync(restartMs - 1)
    expect(thread.starts).toBe(1)
    runtime.advance(1)
    expect(await next).toBe('done')
  })

  it('abandons its tasks when stopped, and leaves no timer', async () => {
    const { runtime, thread, run } = host()
    const hanging = run('hang')
    await runtime.advanceAsync(0)
    thread.stop()
    expect(await Promise.all([hanging, run('fine')])).toEqual([undefined, undefined])
    expect([thread.starts, runtime.timerCount]).toEqual([1, 0])
  })
})

describe('sampling', () => {
  const reply = { monitorId: 'm1', customerId: 'acme', domain: 'acme.example', sender: 'first' }

  it('samples the next reply of each monitor of the requested customer and domain', () => {
    const sampling = new Sampling()
    const takes = (changes = {}) => sampling.shouldSample({ ...reply, ...changes }, 0)
    expect(takes()).toBe(false)
    sampling.request('acme', 'Acme.example')
    expect([takes(), takes(), takes({ monitorId: 'm2' })]).toEqual([true, false, true])
    expect(takes({ monitorId: 'm3', customerId: 'other' })).toBe(false)
    expect(takes({ monitorId: 'm4', domain: 'other.example' })).toBe(false)
  })

  it('samples four sender changes an hour, a requested reply always, and a lasting change later', () => {
    const sampling = new Sampling()
    const takes = (sender: string, atMs = 0) => sampling.shouldSample({ ...reply, sender }, atMs)
    expect([...'aabcdef'].map((sender) => takes(sender))).toEqual([
      false,
      false,
      true,
      true,
      true,
      true,
      false,
    ])
    sampling.request('acme', 'acme.example')
    expect([takes('g'), takes('h'), takes('h', hourMs), takes('h', hourMs)]).toEqual([
      true,
      false,
      true,
      false,
    ])
  })

  it('forgets the oldest of too many requests', () => {
    const sampling = new Sampling()
    sampling.request('acme', 'acme.example')
    for (let n = 0; n < 50_000; n++) sampling.request('other', `${n}.example`)
    expect(sampling.shouldSample(reply, 0)).toBe(false)
  })
})
