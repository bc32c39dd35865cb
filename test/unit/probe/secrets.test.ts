/** Which passwords a probe keeps, and when it requests them. */
import { decodeJwt } from 'jose'
import { describe, expect, it } from 'vitest'
import { minuteMs, secondMs } from '../../../common/durations.ts'
import { secretsPerFrameMax } from '../../../common/limits.ts'
import type { Assignment } from '../../../common/wire/assignment.ts'
import type { DocumentBody } from '../../../common/wire/documents.ts'
import { createKeyPair } from '../../../common/wire/keys.ts'
import { createCoordinatorKeys } from '../../../probe/link/coordinator-keys.ts'
import { rootFromX } from '../../../probe/link/identity.ts'
import { Secrets } from '../../../probe/link/secrets.ts'
import { openStore } from '../../../probe/store.ts'
import { FakeRuntime } from '../../support/fake-runtime.ts'
import { Installation } from '../../support/probe/installation.ts'
import { assignmentOf, testPlan, uuidOf } from '../../support/probe/plans.ts'
import { probeId, recordingLogger } from '../../support/probe/probe-parts.ts'

const home = new Installation()
const one = uuidOf(901)
const other = uuidOf(902)
const planWith = (secret: string) =>
  testPlan({
    kind: 'imap',
    target: { host: 'imap.acme.example', port: 993, tls: 'implicit', auth: { user: 'scout', secret } },
  })
type Request = DocumentBody<'secrets_request'>

async function connected(...named: string[]) {
  const runtime = new FakeRuntime()
  const { logger, lines } = recordingLogger()
  const keys = createCoordinatorKeys({ store: openStore(':memory:'), root: rootFromX(home.root.x), logger })
  await keys.admit(await home.coordinatorCertificate(runtime.wallMs()), runtime.wallMs())
  let assignments: Assignment[] = []
  let changed = () => {}
  const requests: Request[] = []
  let arrived = () => {}
  const secrets = new Secrets({
    runtime,
    identity: { probeId, keyPair: createKeyPair(), installation: home.name },
    keys,
    assignments: {
      current: () => ({ assignments, references: [], validUntilMs: 0 }),
      onChange: (callback) => {
        changed = callback
        return () => {}
      },
    },
    send: (frame) => {
      if (frame.type === 'want_secrets') requests.push(decodeJwt<{ body: Request }>(frame.request).body)
      arrived()
    },
    logger,
  })
  const order = (...ids: string[]): void => {
    assignments = ids.map((id) => ({ ...assignmentOf(), plan: planWith(id) }))
    changed()
  }
  const nextRequest = async (): Promise<Request> => {
    for (;;) {
      const request = requests.shift()
      if (request !== undefined) return request
      await new Promise<void>((resolve) => {
        arrived = resolve
      })
    }
  }
  const answer = async (
    { x }: Request,
    passwords: Record<string, string | undefined>,
    changes?: { inBoxesFor: string },
  ) => secrets.accept(await home.secrets(x, passwords, probeId, runtime.wallMs(), changes))
  secrets.opened()
  order(...named)
  return { runtime, secrets, order, requests, nextRequest, answer, lines }
}

describe('a password', () => {
  it('is awaited with a timeout', async () => {
    const { runtime, secrets, nextRequest, answer } = await connected(one)
    const late = expect(secrets.passwordOf(one, secondMs)).rejects.toMatchObject({
      code: 'NOT_READY',
      message: "The coordinator has not sent this login's password yet.",
    })
    runtime.advance(secondMs)
    await late
    const waiting = secrets.passwordOf(one, secondMs)
    await answer(await nextRequest(), { [one]: 'hunter2' })
    expect(await waiting).toBe('hunter2')
  })

  it('that is refused is requested again after five minutes, not at each test', async () => {
    const { runtime, secrets, requests, nextRequest, answer } = await connected(one, other)
    await answer(await nextRequest(), { [one]: undefined, [other]: undefined })
    await expect(secrets.passwordOf(one, secondMs)).rejects.toThrow('It has been deleted.')
    expect(requests).toEqual([])
    runtime.advance(5 * minuteMs)
    const waiting = secrets.passwordOf(one, secondMs)
    const again = await nextRequest()
    expect(again.secrets).toEqual([one, other])
    await answer(again, { [one]: 'hunter2', [other]: 'hunter3' })
    expect(await waiting).toBe('hunter2')
  })

  it("is forgotten once no assignment names it; a job's is kept for its re-tests", async () => {
    const { runtime, secrets, order, nextRequest, answer } = await connected(one)
    await answer(await nextRequest(), { [one]: 'hunter2' })
    secrets.jobTaken({ plan: planWith(other) })
    await answer(await nextRequest(), { [other]: 'hunter3' })
    order()
    secrets.closed()
    const gone = expect(secrets.passwordOf(one, secondMs)).rejects.toThrow('not connected to a coordinator')
    runtime.advance(secondMs)
    await gone
    expect(await secrets.passwordOf(other, secondMs)).toBe('hunter3')
  })

  it('that is encrypted for another probe is not accepted', async () => {
    const { nextRequest, answer } = await connected(one)
    await expect(
      answer(await nextRequest(), { [one]: 'hunter2' }, { inBoxesFor: uuidOf(1) }),
    ).rejects.toMatchObject({ code: 'SECRET_UNREADABLE' })
  })

  it('is requested together with others, as many as fit into a frame', async () => {
    const many = Array.from({ length: secretsPerFrameMax + 1 }, (_, n) => uuidOf(1000 + n))
    const { nextRequest } = await connected(...many)
    expect((await nextRequest()).secrets).toHaveLength(secretsPerFrameMax)
    expect((await nextRequest()).secrets).toEqual(many.slice(-1))
  })
})
