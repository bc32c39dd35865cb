/** Readiness items about settings, the public URL, and whether there are monitors that alert somebody. */

import { exposureOf, isLocal, setupCommand } from '../../access/plain-http.ts'
import {
  findingText,
  type HttpsStatus,
  isServing,
  nextAttemptText,
  problemWords,
} from '../../https/status.ts'
import { isConsole } from '../../notifications/sms/delivery.ts'
import { call, withKey } from './commands.ts'
import type { ReadinessFacts } from './facts.ts'
import { item, plural, type ReadinessItem, type ReadinessStep, some, step } from './item.ts'
import { isLone } from './lone.ts'

export function settingNames({ unread }: ReadinessFacts): ReadinessItem {
  if (unread.length === 0)
    return item('settings', 'ok', 'All Mailscout environment variables are recognized.')
  const named = some(
    unread.map(({ name, meant }) => (meant === null ? name : `${name} (did you mean ${meant}?)`)),
    unread.length,
  )
  return item(
    'settings',
    'warning',
    `${named} ${unread.length === 1 ? 'is' : 'are'} set but not recognized.`,
    {
      consequence: 'Unrecognized settings are ignored, and the default applies.',
      steps: unread.map(({ name, meant }) =>
        step(
          meant === null
            ? `Remove ${name} from the environment.`
            : `Rename ${name} to ${meant} and restart Mailscout.`,
        ),
      ),
    },
  )
}

export function publicAddress(facts: ReadinessFacts): ReadinessItem {
  const { public_url: url, https } = facts
  if (https) return ownHttps(url, https, facts.now_ms)
  if (exposureOf(url) !== 'none')
    return item('public_url', 'warning', `The public URL is ${url}, which has no HTTPS.`, {
      consequence:
        'Others on the way can read the links in alerts, and use them. Signing in from a public address ' +
        'is refused, unless MAILSCOUT_ALLOW_HTTP_FROM allows it.',
      steps: addingHttps,
    })
  if (!isLocal(url)) return item('public_url', 'ok', `The public URL is ${url}.`)
  if (facts.isDemo && facts.gateways.every(isConsole))
    return item('public_url', 'ok', `${url}: everything runs on this machine (demo).`)
  return item('public_url', 'warning', `The public URL is ${url}, which only works on this machine.`, {
    consequence: 'Links in alerts do not work, and remote probes cannot connect.',
    steps: addingHttps,
  })
}

const addingHttps = [
  step(
    'Point a DNS name at this host, and open ports 80 and 443. Then give the service that name:',
    'Command',
    setupCommand,
  ),
  step('Without the service, restart Mailscout with MAILSCOUT_HOST_NAME in its environment.'),
  step('If you use a reverse proxy instead, set its address as the public URL under Settings.'),
]

/** Unlike the fault, it also shows a single failed renewal. */
function ownHttps(url: string, https: HttpsStatus, nowMs: number): ReadinessItem {
  const { name, problem } = https
  const works = isServing(https, nowMs)
  const finding = findingText(https, nowMs)
  if (works && problem === null)
    return item('public_url', 'ok', `The public URL is ${url}. ${finding} Mailscout renews it by itself.`)
  return item('public_url', 'warning', finding, {
    consequence:
      `${works ? 'Once it has expired, links' : 'Links'} in alerts do not work, ` +
      `and probes cannot connect to ${url}.`,
    steps: [
      ...(problem ? [step(problemWords(name, problem).remedy)] : []),
      step(nextAttemptText(https, nowMs)),
    ],
  })
}

export function monitors(facts: ReadinessFacts): ReadinessItem {
  const { count, withoutAlerts } = facts.monitors
  if (count === 0)
    return item('monitors', 'warning', 'There are no monitors yet.', {
      consequence: 'No outage will be detected.',
      steps: isLone(facts) ? [step('Press "Add monitor" and enter your domain.')] : onboarding(facts),
    })
  if (withoutAlerts.count === 0)
    return item('monitors', 'ok', `${plural(count, 'monitor')}, each with an escalation policy.`)
  const names = some(
    withoutAlerts.first.map(({ name }) => name),
    withoutAlerts.count,
  )
  return item('monitors', 'warning', `Without an escalation policy: ${names}.`, {
    consequence: 'Their outages appear on the dashboard, but nobody is alerted.',
    steps: isLone(facts) ? [step('Open each monitor and choose who is alerted.')] : policyFor(facts),
    concerns: {
      count: withoutAlerts.count,
      first: withoutAlerts.first.map(({ id, name }) => ({ kind: 'monitor', id, name })),
    },
  })
}

export function passwords({ password_error: error }: ReadinessFacts): ReadinessItem {
  if (error === null) return item('passwords', 'ok', 'All stored passwords can be decrypted.')
  return item('passwords', 'failing', `${error}.`, {
    consequence: 'Monitors that log in with them are not tested.',
    steps: [
      step(
        'Mailscout needs the key that they were encrypted with. Check keys/secrets.key in DATA_DIR, ' +
          'or MAILSCOUT_SECRET_KEY or MAILSCOUT_SECRET_KEY_FILE if one is set.',
      ),
    ],
  })
}

/** Skips the steps that are done and fills in their ids, so the list shrinks after each command. */
function onboarding({ public_url, newest }: ReadinessFacts): ReadinessStep[] {
  const { customer_id, contact_id, policy_id } = newest
  const customer = customer_id ?? 'CUSTOMER_ID'
  const steps: [boolean, string, string, object][] = [
    [customer_id === null, 'Create a customer', 'customers', { name: 'Acme', service_level: 'standard' }],
    [
      contact_id === null,
      'Create a contact with the phone number to alert',
      'contacts',
      { customer_id: customer, name: 'On call', methods: [{ kind: 'sms', address: '+61412345678' }] },
    ],
    [
      policy_id === null,
      'Create an escalation policy that alerts immediately, and twice more if nobody acknowledges',
      'escalation-policies',
      {
        customer_id: customer,
        name: 'On call',
        repeat: 2,
        steps: [{ after_s: 0, contact_ids: [contact_id ?? 'CONTACT_ID'] }],
      },
    ],
    [
      true,
      "Create a monitor with a test address on the customer's mail server",
      'monitors',
      {
        customer_id: customer,
        name: 'Acme',
        kind: 'roundtrip',
        target: { address: 'scout@acme.example' },
        escalation_policy_id: policy_id ?? 'POLICY_ID',
      },
    ],
  ]
  const calls = steps.flatMap(([isDue, text, path, body]) =>
    isDue ? [[text, call(public_url, path, body)] as const] : [],
  )
  return [
    ...calls.map(([text, code], index) =>
      index === 0
        ? withKey(text, code)
        : step(
            `${text}. Use the ID from the previous response, or wait for it to be filled in here:`,
            'Command',
            code,
          ),
    ),
    step(
      'Open the monitor on this dashboard and follow its instructions for installing the responder on ' +
        'the mail server.',
    ),
  ]
}

function policyFor({ public_url, monitors: { withoutAlerts } }: ReadinessFacts): ReadinessStep[] {
  const [first] = withoutAlerts.first
  if (first === undefined) return []
  const policy = first.policy_id ?? 'POLICY_ID'
  const body = { escalation_policy_id: policy }
  const give = withKey(
    `Assign one of the customer's escalation policies to ${first.name}`,
    call(public_url, `monitors/${first.id}`, body, 'PATCH'),
  )
  if (first.policy_id !== null) return [give]
  return [
    step(
      `${first.customer} has no escalation policy yet: ` +
        `create one with POST ${public_url}/v1/escalation-policies.`,
    ),
    give,
  ]
}
