/** How many messages are sent at once, and in a day. */

import {
  allCustomersMax,
  perChannelMax,
  perCustomerMax,
  perDestinationMax,
} from '../../../../coordinator/core/notifications/capacity.ts'
import { perDayMax } from '../../../../coordinator/core/notifications/channels.ts'
import { failuresLoggedMax } from '../../../../coordinator/core/notifications/failed-attempts.ts'
import {
  testCallsPerCustomerMax,
  testsPerAddressMax,
  testsPerCustomerMax,
  triesPerAddressMax,
} from '../../../../coordinator/core/notifications/test-limits.ts'
import { amount } from '../../../../coordinator/core/text/numbers.ts'
import { teamWarningsPerDay } from '../../../../coordinator/store/notifications/sms-allowance.ts'
import { blocks } from '../../markdown.ts'
import { limitTable } from './tables.ts'

const later = 'the message is tried again later'
const refused = 'the test is refused'
const waits = 'the others wait'

export const render = (): string =>
  blocks(
    'These limits apply to any 24 hours, across all coordinators. A test that the provider rejects, or ' +
      'answers with a server error, counts only as an attempt:',
    limitTable([
      ['e-mails to a customer, or to the team about one customer', perDayMax.email, later],
      ['calls to a customer, or to the team about one customer', perDayMax.voice, later],
      ["a customer's test messages other than SMS", testsPerCustomerMax, refused],
      ['calls among those test messages', testCallsPerCustomerMax, refused],
      ['test e-mails to one address', testsPerAddressMax.email, refused],
      ['test SMS to one number', testsPerAddressMax.sms, refused],
      ['test calls to one number', testsPerAddressMax.voice, refused],
      ['attempts to test one e-mail address or number', triesPerAddressMax, refused],
      ['SMS about warnings to the team', teamWarningsPerDay, 'further warnings go without SMS'],
    ]),
    'Each coordinator sends this many messages at once. Only the first row applies to the operator.',
    limitTable([
      [
        'to one destination',
        `${perDestinationMax('sms')}, or ${perDestinationMax('webhook')} to a webhook or PagerDuty`,
        waits,
      ],
      ['SMS', perChannelMax.sms, waits],
      ['e-mails', perChannelMax.email, waits],
      ['calls', perChannelMax.voice, waits],
      ['on other channels', `${perCustomerMax} per customer, ${amount(allCustomersMax)} in all`, waits],
    ]),
    `An incident's timeline lists ${failuresLoggedMax.destination} failed attempts for each destination, ` +
      `and ${failuresLoggedMax.incident} in all.`,
  )
