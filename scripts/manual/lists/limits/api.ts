/** The rates and sizes of requests. */

import { accountRate } from '../../../../coordinator/api/access/account.ts'
import { signInRate } from '../../../../coordinator/api/access/session.ts'
import { singleSignOnRate } from '../../../../coordinator/api/access/sso/routes.ts'
import { callerRate, linkRate, missRate } from '../../../../coordinator/api/alerting/phone/routes.ts'
import { feedRate } from '../../../../coordinator/api/alerting/schedule-feed.ts'
import { connectionShare } from '../../../../coordinator/api/connection-share.ts'
import { bodyBytesMax } from '../../../../coordinator/api/framework.ts'
import { pendingMax, streamsMax } from '../../../../coordinator/api/incidents/live.ts'
import { pageMonitorsMax } from '../../../../coordinator/api/monitors/mail-systems.ts'
import { bodyLimit, callbackRates } from '../../../../coordinator/api/notifications/callbacks/routes.ts'
import { reportRate, valuesMax } from '../../../../coordinator/api/reporters/server-reports.ts'
import { depthMax, textLengthMax, usualValuesMax } from '../../../../coordinator/api/request-size.ts'
import { keysAtFullRate, requestRateDefault, testNowRate } from '../../../../coordinator/api/server.ts'
import { pemCharsMax } from '../../../../coordinator/contract/monitors/login.ts'
import { amount } from '../../../../coordinator/core/text/numbers.ts'
import { monitorsPerRequest } from '../../../../coordinator/flow/access/customer-actions.ts'
import { requestsPerCustomerMax } from '../../../../coordinator/flow/monitors/access-tokens.ts'
import { blocks } from '../../markdown.ts'
import { bytes } from './bytes.ts'
import { limitTable, rateTable } from './tables.ts'

const { burst, perSecond } = requestRateDefault
const refused = 'the request is refused'

export const render = (): string =>
  blocks(
    rateTable('requests', [
      ['with one API key', requestRateDefault],
      [
        "with all of a customer's keys",
        { burst: keysAtFullRate * burst, perSecond: keysAtFullRate * perSecond },
      ],
      ['**Test now**, per monitor', testNowRate],
      ['sign-ins with a key, per customer', signInRate],
      ['`/account`, per customer', accountRate],
      ['single sign-on, per client', singleSignOnRate],
      ['reports, per reporter', reportRate],
      ['calendar feeds, per client', feedRate],
      ['links in alerts, per client', callerRate],
      ['links in alerts, per link', linkRate],
      ['unknown links, per connecting address', missRate],
      ["a provider's callbacks, per message", callbackRates.message],
      ['callbacks with a wrong token, per client', callbackRates.stranger],
      ['SMS replies, per gateway', callbackRates.replies],
    ]),
    limitTable([
      ['size of a request, except imports, configurations and the logo', bytes(bodyBytesMax), refused],
      ["size of a provider's callback", bytes(bodyLimit), refused],
      ['values in a request', `${amount(usualValuesMax)}, or ${amount(valuesMax)} from a reporter`, refused],
      ['levels of nesting', depthMax, refused],
      ['characters in a string', textLengthMax, refused],
      ['characters in a certificate, key or refresh token', pemCharsMax, refused],
      [
        "a customer's requests that use the database at once",
        connectionShare.runningPerKeyMax,
        'the others wait',
      ],
      ["a customer's waiting requests", connectionShare.waitingPerKeyMax, '429'],
      [
        'live streams of all customers, and as many of the operator',
        streamsMax,
        'the customer with the most loses its newest stream',
      ],
      ["changes that wait for a customer's live streams", pendingMax, 'the streams are closed'],
      ["a customer's open requests for OAuth tokens", requestsPerCustomerMax, 'the token is requested later'],
      ['monitors on one page of mail systems', pageMonitorsMax, 'the page ends early'],
      [
        'monitors that pausing, resuming or deleting a customer waits for',
        monitorsPerRequest,
        'the [rest follows in the background](#large-customers)',
      ],
    ]),
  )
