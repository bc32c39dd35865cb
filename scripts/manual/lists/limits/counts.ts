/** How many of each thing there can be. */

import { referencesMax } from '../../../../common/limits.ts'
import { destinationsMax } from '../../../../coordinator/contract/alerting/contacts.ts'
import { policyLimits } from '../../../../coordinator/contract/alerting/escalation-policies.ts'
import { overridesMax, turnsMax } from '../../../../coordinator/contract/alerting/schedules.ts'
import { windowMonitorsMax } from '../../../../coordinator/contract/monitors/maintenance-windows.ts'
import { customerLimits } from '../../../../coordinator/core/access/customer-limits.ts'
import { labelLimits } from '../../../../coordinator/core/access/labels.ts'
import { amount } from '../../../../coordinator/core/text/numbers.ts'
import { reportedTestsMax } from '../../../../coordinator/store/reporters/server-reports.ts'
import { blocks, table } from '../../markdown.ts'

const countTable = (rows: readonly [what: string, max: number][]): string =>
  table(
    ['what', 'limit'],
    rows.map(([what, max]) => [what, amount(max)]),
  )

export const render = (): string =>
  blocks(
    countTable(Object.values(customerLimits).map(({ what, max }) => [what, max])),
    'A change is also refused if it would exceed one of these limits:',
    countTable([
      ['destinations of a contact', destinationsMax],
      ['steps of an escalation policy', policyLimits.steps],
      ['contacts in a step', policyLimits.stepContacts],
      ['schedules in a step', policyLimits.stepSchedules],
      ["places in a schedule's rotation", turnsMax],
      ['overrides of a schedule', overridesMax],
      ['monitors named in a maintenance window', windowMonitorsMax],
      ['labels of a monitor or customer', labelLimits.count],
      ['reference servers of the installation', referencesMax],
    ]),
    `Mailscout keeps each reporter's findings for its latest ${amount(reportedTestsMax)} test messages.`,
  )
