/** What the wizard keeps of its answers, and what it claims at its end. */
import { expect, test } from 'vitest'
import type { Monitor } from '../../../coordinator/web/api/resources.ts'
import {
  type Answers,
  questionShown,
  resumed,
  withoutSecrets,
} from '../../../coordinator/web/setup/discovery/answers.ts'
import { firstInput } from '../../../coordinator/web/setup/discovery/selection.ts'
import { setupOutcome } from '../../../coordinator/web/text/setup.ts'
import { sampleMonitor } from '../../support/browser/web-samples.ts'

const answers: Answers = {
  ticks: {},
  typed: firstInput({ subject: 'acme.example' }),
  stack: null,
  alerting: { destination: { kind: 'ntfy' }, secrets: { address: 'https://ntfy.example/hunter2' } },
  reached: ['servers', 'delivery', 'address', 'alerts'],
  secretAt: 'address',
}

test.each([
  [{}, 'alerts'],
  [{ ca: 'BEGIN PRIVATE KEY hunter2' }, 'alerts'],
  [{ password: 'hunter2' }, 'address'],
  [{ oauth: { tenant: 'acme', client_id: 'scout', client_secret: 'hunter2' } }, 'address'],
])('with %j, no secret is stored, and any number of reloads lead to %s', (typed, question) => {
  const stored = withoutSecrets({ ...answers, typed: { ...answers.typed, ...typed } })
  expect(JSON.stringify(stored)).not.toContain('hunter2')
  expect([stored, withoutSecrets(stored)].map((one) => questionShown(one, 'alerts'))).toEqual([
    question,
    question,
  ])
})

test('the proposed test address is not in use', () => {
  const monitors = ['Scout', 'scout2'].map((name) =>
    sampleMonitor({ target: { address: `${name}@xn--zrich-kva.example` } }),
  )
  expect(firstInput({ subject: 'xn--zrich-kva.example' }, monitors).testAddress).toBe('scout3@zürich.example')
})

test.each<[Partial<Monitor>[], string]>([
  [[{ decision: 'pending' }, { decision: 'pending' }], 'Nothing is monitored yet'],
  [[{}, { decision: 'pending' }], '1 of 2 monitors is not monitoring yet'],
  [[{ decision: 'down' }], 'The monitor is not up'],
  [[{}, { detection_bound_lacks: ['contact'] }], 'The tests pass, but some alert nobody'],
  [[{ escalation_policy_id: null }], 'The tests pass, but nobody is alerted'],
  [[{ escalation_policy_id: null, alerts_team: true }, { decision: 'slow' }], 'Complete'],
])('%j ends with: %s', (states, title) => {
  const monitors = states.map((state) =>
    sampleMonitor({ decision: 'up', escalation_policy_id: 'p', alerts_team: false, ...state }),
  )
  expect(setupOutcome(monitors, 'Complete').title).toBe(title)
})

test("a destination's secret is asked for again, after any number of reloads", () => {
  const lost = (secrets: Record<string, string>) =>
    withoutSecrets(withoutSecrets({ ...answers, alerting: { secrets } })).alerting.lost
  expect(lost({ address: 'https://ntfy.acme.example/ops' })).toBe('secret')
  expect([lost({ address: 'https://ntfy.sh/mailscout-1234' }), lost({})]).toEqual(['topic', undefined])
})

test('a stored test address gives way if a monitor has taken it since', () => {
  const forward = sampleMonitor({ target: { address: 'scout@acme.example' } })
  const first = { ...answers, typed: firstInput({ subject: 'acme.example' }, [forward]) }
  expect(resumed(answers, first, [forward]).typed.testAddress).toBe('scout2@acme.example')
  expect(resumed(answers, first, []).typed.testAddress).toBe('scout@acme.example')
})
