import {
  type GatewayEvidence,
  gatewayStatus,
  isConsole,
  isFailing,
  smsDelivery,
} from '../../notifications/sms/delivery.ts'
import { gatewayText, lostSmsAdvice } from '../../notifications/sms/gateway-text.ts'
import { smsExceeded } from '../../warnings/kinds/installation/sms-exceeded.ts'
import { call, setting, withKey } from './commands.ts'
import type { ReadinessFacts, UntestedPhone } from './facts.ts'
import {
  ago,
  item,
  listed,
  type ReadinessItem,
  type ReadinessStep,
  type Status,
  some,
  step,
  type Testable,
} from './item.ts'
import { isLone } from './lone.ts'

const terminalText = 'SMS are printed on the terminal (demo).'
const isDemo = (facts: ReadinessFacts): boolean => facts.isDemo && facts.gateways.every(isConsole)
/** Then a missing test SMS says nothing about a number. */
const hasNoWorkingGateway = (facts: ReadinessFacts): boolean =>
  smsDelivery(facts.sms_gateways, facts.isDemo) === 'failing'
const gatewayFirst = {
  consequence: 'No number can be checked while no SMS gateway works.',
  steps: [step('Repair an SMS gateway first (see above).')],
}

const gatewayExample = `MAILSCOUT_SMS_GATEWAYS='[{"kind":"kannel","account":"USER","secret":"PASSWORD"}]'`

export function smsGateways(facts: ReadinessFacts): ReadinessItem {
  const real = facts.sms_gateways
  if (real.length === 0) {
    if (isDemo(facts)) return item('sms_gateways', 'ok', terminalText)
    const { sms, others } = facts.in_use
    const hasOthers = others || facts.operator_others.some(({ works }) => works)
    if (hasOthers && !sms && facts.operator_phone === null)
      return item('sms_gateways', 'ok', 'None is needed: all alerts go through other channels.')
    if (facts.built_in !== null && isUnused(facts) && facts.operator_phone === null)
      return item('sms_gateways', 'ok', 'None is needed for alerts by push, chat or webhook.')
    const warning = "None is configured: SMS are only printed in Mailscout's output."
    return item('sms_gateways', others ? 'warning' : 'failing', warning, {
      consequence: others ? 'Contacts who have only SMS get no alerts.' : 'No alert can reach a phone.',
      steps: [
        step('Give your contacts a destination that needs no gateway, such as ntfy, Teams or a webhook.'),
        setting('Or add an SMS gateway under Settings, or configure one', gatewayExample),
        step('Then send a test from here or from the contact.'),
      ],
    })
  }
  const isHealthy = real.every((gateway) => gatewayStatus(gateway).status === 'proven')
  const status: Status = hasNoWorkingGateway(facts) ? 'failing' : isHealthy ? 'ok' : 'warning'
  const finding = real.map((gateway) => gatewayText(gateway, facts.now_ms)).join(' ')
  return item('sms_gateways', status, finding, {
    consequence:
      status === 'failing'
        ? 'No alert can reach a phone.'
        : status === 'ok'
          ? null
          : 'SMS delivery is not verified, so an alert may not arrive.',
    steps: isHealthy ? [] : gatewaySteps(facts),
    testable: facts.operator_phone === null ? [] : real.map(testable),
  })
}

function gatewaySteps(facts: ReadinessFacts): ReadinessStep[] {
  const { public_url, sms_gateways: gateways, operator_phone: phone } = facts
  const namesOf = (wanted: string) =>
    gateways.filter((one) => gatewayStatus(one).status === wanted).map(({ name }) => name)
  const refusing = namesOf('refusing')
  const remedy =
    `Check the gateway's error, and correct the settings of ${listed(refusing)} under Settings. If ` +
    'they are in MAILSCOUT_SMS_GATEWAYS, correct them there and restart Mailscout.'
  const next = gateways.find(isFailing) ?? gateways.find((one) => gatewayStatus(one).status !== 'proven')
  const send =
    phone === null
      ? 'Send a test SMS to your phone under Settings > SMS gateways'
      : `Send a test SMS to ${phone.address} with the button`
  const request = { gateway: next?.name, ...(phone === null && { address: 'YOUR_NUMBER' }) }
  return [
    ...(refusing.length > 0 ? [step(remedy)] : []),
    ...(namesOf('lost').length > 0 ? [step(lostSmsAdvice)] : []),
    isLone(facts) ? step(`${send}.`) : withKey(`${send} or the API`, call(public_url, 'sms-tests', request)),
    step('Then confirm whether it arrived.'),
  ]
}

const testable = ({ name, test }: GatewayEvidence): Testable => ({
  name,
  request: { gateway: name },
  unanswered_id: test?.arrived === null ? test.id : null,
})

const awaitsAnswer = <T extends { state: string; arrived: boolean | null }>(
  test: T | null | undefined,
): test is T =>
  test !== null && test !== undefined && test.arrived === null && ['accepted', 'unknown'].includes(test.state)

export function operatorPhone(facts: ReadinessFacts): ReadinessItem {
  const { operator_phone: phone, operator_tests: tests, operator_answered_ms: answeredMs, now_ms } = facts
  const working = facts.operator_others.flatMap(({ channel, works }) => (works ? [channel] : []))
  if (working.length > 0 && phone?.error == null)
    return item('operator_phone', 'ok', `You are alerted by ${listed([...new Set(working)])}.`)
  if (isDemo(facts) && phone !== null)
    return item('operator_phone', 'ok', `${phone.address}. ${terminalText}`)
  const set = isLone(facts)
    ? step('Add a destination under Settings > Alerts about Mailscout.')
    : setting(
        'Add a destination of your own under Settings, or set your phone number',
        'MAILSCOUT_OPERATOR_PHONE=+61412345678',
      )
  const consequence = 'Nobody is alerted if too few probes are healthy or Mailscout itself fails.'
  if (phone === null && facts.built_in !== null && facts.monitors.count === 0)
    return item('operator_phone', 'ok', 'There is nothing to alert about yet.')
  if (phone === null)
    return item('operator_phone', 'failing', 'They have no working destination.', {
      consequence,
      steps: [set],
    })
  if (phone.error !== null)
    return item('operator_phone', 'failing', `${phone.address} ${phone.error}.`, {
      consequence,
      steps: [set],
    })
  const answered = tests.find(({ arrived }) => arrived !== null)
  if (answeredMs !== null && answeredMs > (answered?.created_ms ?? 0))
    return item(
      'operator_phone',
      'ok',
      `An alert or drill to ${phone.address} was answered ${ago(answeredMs, now_ms)}.`,
    )
  if (answered?.arrived === true) {
    return item(
      'operator_phone',
      'ok',
      `A test SMS to ${phone.address} arrived ${ago(answered.created_ms, now_ms)}.`,
    )
  }
  const [newest] = tests
  const waits = awaitsAnswer(newest)
  const warning = waits
    ? `A test SMS was sent to ${phone.address}: has it arrived?`
    : answered === undefined
      ? `No test SMS to ${phone.address} has arrived yet.`
      : `A test SMS to ${phone.address} has not arrived.`
  return item('operator_phone', answered === undefined ? 'warning' : 'failing', warning, {
    consequence: 'If the number is wrong, you will miss alerts about unhealthy probes and Mailscout itself.',
    steps: [step('Once a gateway is configured, send a test SMS and confirm whether it arrived.')],
    ...(hasNoWorkingGateway(facts) && gatewayFirst),
    testable: facts.gateways.every(isConsole)
      ? []
      : [{ name: phone.address, request: {}, unanswered_id: waits ? newest.id : null }],
  })
}

const noPolicyYet = 'No monitor has an escalation policy yet.'
const isUnused = ({ monitors: { count, withoutAlerts } }: ReadinessFacts): boolean =>
  count === withoutAlerts.count

export function silentPolicies(facts: ReadinessFacts): ReadinessItem {
  const { count, first } = facts.silent_steps
  if (isUnused(facts)) return item('policies', 'ok', noPolicyYet)
  if (count === 0) return item('policies', 'ok', 'Every step of every policy in use reaches somebody.')
  const steps = first.map(({ name, customer, step: number }) => `step ${number} of “${name}” (${customer})`)
  return item(
    'policies',
    'failing',
    `No valid phone number or working destination in ${some(steps, count)}.`,
    {
      consequence: 'That step alerts nobody.',
      steps: [step("Correct the contacts' destinations, or add other contacts to the step.")],
      concerns: { count, first: first.map(({ id, name }) => ({ kind: 'policy', id, name })) },
    },
  )
}

export function contacts(facts: ReadinessFacts): ReadinessItem {
  const { count, first } = facts.untested
  if (isUnused(facts)) return item('contacts', 'ok', noPolicyYet)
  if (!facts.in_use.sms) return item('contacts', 'ok', 'No contact is alerted by SMS.')
  if (isDemo(facts)) return item('contacts', 'ok', terminalText)
  if (count === 0)
    return item(
      'contacts',
      'ok',
      'A test SMS, an alert or a drill has arrived on every phone that gets alerts.',
    )
  const wrong = first.filter(({ error }) => error !== null)
  const warning =
    wrong.length > 0
      ? `${listed(wrong.map(({ name, address, error }) => `${address} of ${name} ${error}`))}.`
      : `No test SMS has arrived yet at ${some(first.map(phoneText), count)}.`
  return item('contacts', wrong.length > 0 ? 'failing' : 'warning', warning, {
    consequence: 'A contact with a wrong number gets no alerts.',
    steps: [
      step(
        facts.gateways.every(isConsole)
          ? 'Configure an SMS gateway first (see above). Then send each phone a test SMS from here.'
          : 'Send a test SMS and ask the contact whether it arrived.',
      ),
    ],
    ...(wrong.length === 0 && hasNoWorkingGateway(facts) && gatewayFirst),
    concerns: { count, first: first.map(({ id, name }) => ({ kind: 'contact', id, name })) },
    testable: facts.gateways.every(isConsole)
      ? []
      : first.filter(({ error }) => error === null).map(testableContact),
  })
}

const phoneText = ({ name, customer, address }: UntestedPhone): string => `${address} (${name}, ${customer})`

const testableContact = ({ id, name, customer, address, test }: UntestedPhone): Testable => ({
  name: `${name}, ${customer}, ${address}`,
  request: { contact_id: id, address },
  unanswered_id: awaitsAnswer(test) ? test.id : null,
})

export function smsPerDay(facts: ReadinessFacts): ReadinessItem {
  const overdrafts = smsExceeded.observe(facts).map((condition) => condition.facts)
  if (overdrafts.length === 0) return item('sms_per_day', 'ok', 'It has not been exceeded.')
  const first = overdrafts.slice(0, 5)
  const text = first.map(({ name, sms, sms_per_day }) => `${name} (${sms} in 24 h, limit ${sms_per_day})`)
  return item('sms_per_day', 'warning', `Over the daily SMS limit: ${some(text, overdrafts.length)}.`, {
    consequence: 'Alerts are still sent, and may cost more than the contract covers.',
    steps: [
      step(
        isLone(facts)
          ? 'Check why there are so many alerts.'
          : 'Check why they get so many alerts, or assign a service level with a higher sms_per_day.',
      ),
    ],
    concerns: {
      count: overdrafts.length,
      first: first.map(({ customer_id: id, name }) => ({ kind: 'customer', id, name })),
    },
  })
}
