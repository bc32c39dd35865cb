/** How many of each thing there can be. */
import { referencesMax } from '../../../../common/limits.ts'
import { destinationsMax } from '../../../../coordinator/contract/alerting/contacts.ts'
import { policyLimits } from '../../../../coordinator/contract/alerting/escalation-policies.ts'
import { overridesMax, turnsMax } from '../../../../coordinator/contract/alerting/schedules.ts'
import { windowMonitorsMax } from '../../../../coordinator/contract/monitors/maintenance-windows.ts'
import { customerLimits } from '../../../../coordinator/core/access/customer-limits.ts'
import { labelLimits } from '../../../../coordinator/core/access/labels.ts'
import { reportedTestsMax } from '../../../../coordinator/store/reporters/server-reports.ts'
import { blocks } from '../../markdown.ts'
import { limitTable } from './tables.ts'

const refused = 'the change is refused'

export const render = (): string =>
  blocks(
    limitTable(Object.values(customerLimits).map(({ what, max }) => [what, max, `${refused} with 409`])),
    'Single entries have these limits:',
    limitTable([
      ['destinations of a contact', destinationsMax, refused],
      ['steps of an escalation policy', policyLimits.steps, refused],
      ['contacts in a step', policyLimits.stepContacts, refused],
      ['schedules in a step', policyLimits.stepSchedules, refused],
      ["places in a schedule's rotation", turnsMax, refused],
      ['overrides of a schedule', overridesMax, refused],
      ['monitors named in a maintenance window', windowMonitorsMax, refused],
      ['labels of a monitor or customer', labelLimits.count, refused],
      ['reference servers of the installation', referencesMax, refused],
      ['tests that a reporter has reported', reportedTestsMax, 'the oldest are deleted'],
    ]),
  )
