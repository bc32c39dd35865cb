/** Mutations of the handling of responses from a phone. */
import type { Mutant } from './mutant.ts'

const phones = 'test/flow/notifications/phone-page.slow.test.ts'

export const phoneMutants: Mutant[] = [
  {
    name: 'link-is-stored',
    file: 'coordinator/channels/sms/channel.ts',
    find: 'text: smsOf(outgoing, isRepeat(), links).stored',
    replace: 'text: smsOf(outgoing, isRepeat(), links).sent',
    why: 'Whoever may read the pages may not answer them.',
    caughtBy: { file: phones, test: 'the link > appears only in the SMS' },
  },
  {
    name: 'two-presses-call-two',
    file: 'coordinator/flow/alerting/next-call.ts',
    find: 'if (step !== shown.step || round !== shown.round) return false',
    replace: '',
    why: 'A button that is pressed twice calls the person that it named, and nobody after that one.',
    caughtBy: {
      file: phones,
      test: '"Alert the next person" > alerts the named person at once, and only once however often it is pressed',
    },
  },
  {
    name: 'fleet-silences-customer',
    file: 'coordinator/flow/alerting/answer.ts',
    find: "if (message.kind !== 'fleet')",
    replace: "if (message.kind !== 'past')",
    why: 'That the operator looks for a fault of ours keeps no outage from the customer.',
    caughtBy: {
      file: phones,
      test: 'the operator > can acknowledge a mass outage without stopping the escalation of the customer incident that started it',
    },
  },
  {
    name: 'reply-stops-other-people',
    file: 'coordinator/flow/alerting/acknowledgement-scope.ts',
    find: 'if (recipients.includes(policy, contact.id, address))',
    replace: 'if (recipients)',
    why: 'An escalation that does not include the person goes on, although their message lists its incident.',
    caughtBy: {
      file: 'test/flow/alerting/acknowledgement-scope.test.ts',
      test: 'an escalation that does not include Alice goes on, although her SMS lists its incident',
    },
  },
  {
    name: 'ok-acknowledges-everything',
    file: 'coordinator/core/notifications/sms/reply-outcome.ts',
    find: 'beyond(addressed, waiting).length === 0',
    replace: 'waiting.length > 0',
    why: 'An "ok" to a drill must not acknowledge an outage.',
    caughtBy: {
      file: 'test/flow/alerting/drills.slow.test.ts',
      test: 'a real outage during a drill > alerts as always, and neither answer counts for the other',
    },
  },
]
