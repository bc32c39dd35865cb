/** Mutations of the handling of responses from a phone. */
import type { Mutant } from './mutant.ts'

const phones = 'test/flow/notifications/phone-page.test.ts'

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
]
