/** A proxy answers instead of the coordinator. Doctors and enrollment name what they got. */
import { expect, onTestFinished, test, vi } from 'vitest'
import { findingLines } from '../../../common/doctor/finding.ts'
import { WrongAnswer } from '../../../common/http/wrong-answer.ts'
import { systemRuntime as runtime } from '../../../common/runtime.ts'
import { examineCoordinator } from '../../../coordinator/commands/doctor.ts'
import { readCoordinatorConfig } from '../../../coordinator/config.ts'
import { readProbeConfig } from '../../../probe/config.ts'
import { examineLinkAndClock } from '../../../probe/doctor/link.ts'
import { identify } from '../../../probe/link/identify.ts'
import { patienceMs } from '../../support/patience.ts'
import { recordingLogger, temporaryDirectory } from '../../support/probe/probe-parts.ts'
import { frontProxy, proxyAnswers } from '../../support/servers/front-proxy.ts'

function newFolder(): string {
  const directory = temporaryDirectory()
  onTestFinished(directory.remove)
  return directory.path
}

const probeBehind = async (status: number, more = {}) =>
  readProbeConfig({
    MAILSCOUT_COORDINATORS: `ws://${await frontProxy(status)}`,
    MAILSCOUT_NTP: 'off',
    ...more,
  })

test.each(proxyAnswers)("the probe's doctor names HTTP %i", async (status, named) => {
  const { links } = await examineLinkAndClock(await probeBehind(status), runtime)
  expect(links).toMatchObject([{ kind: 'fault', found: expect.stringMatching(named) }])
  expect(links[0]?.found).not.toContain('secret')
})

test.each([
  [302, /sign-in/],
  [401, /sign-in/],
  [502, /cannot reach the coordinator/],
  [200, /forwards WebSockets/],
])('the advice for HTTP %i is %s', async (status, advice) => {
  const { links } = await examineLinkAndClock(await probeBehind(status), runtime)
  expect(links[0]?.advice).toMatch(advice)
})

test('a redirect to HTTPS asks for the HTTPS address', () => {
  const headers = { location: 'https://scout.example/probe' }
  expect(new WrongAnswer('it', 'http://scout.example/probe', { status: 308, headers })).toMatchObject({
    message: expect.stringContaining('HTTP 308, a redirect to https://scout.example/probe'),
    advice: expect.stringContaining('wss://'),
  })
})

test.each(proxyAnswers)("the coordinator's doctor names HTTP %i", async (status, named) => {
  const address = await frontProxy(status)
  const config = readCoordinatorConfig({
    DATA_DIR: newFolder(),
    HOST: '127.0.0.1',
    PORT: address.split(':')[1],
    PUBLIC_URL: `http://${address}`,
    MAILSCOUT_OPERATOR_KEY: 'k'.repeat(40),
  })
  const lines = (await examineCoordinator(config, runtime)).map(findingLines)
  expect(lines.find((line) => line.startsWith('FAULT  public address'))).toMatch(named)
  expect(lines.find((line) => line.includes('probes and phones: not checked'))).toMatch(named)
})

test.each(proxyAnswers)('a probe that tries to enroll logs HTTP %i', async (status, named) => {
  const token = `mse1.${'a'.repeat(43)}.${'b'.repeat(43)}`
  const config = await probeBehind(status, { DATA_DIR: newFolder(), MAILSCOUT_ENROLMENT_TOKEN: token })
  const { logger, lines } = recordingLogger()
  const stopping = new AbortController()
  const enrolling = identify({ config, runtime, logger, signal: stopping.signal }).catch(() => {})
  const warning = await vi.waitUntil(() => lines.find(({ level }) => level === 40), patienceMs)
  stopping.abort()
  await enrolling
  expect(warning.msg).toMatch(named)
})
