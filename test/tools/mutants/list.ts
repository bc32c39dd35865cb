/** Every mutation that `npm run test:all -- mutants` applies. If no test catches a new one, add a test. */

import { alertingMutants } from './alerting.ts'
import { boundMutants, confirmationMutants, incidentMutants } from './evaluation.ts'
import { faultCoverMutants } from './fault-cover.ts'
import { fleetMutants, noticeMutants } from './fleet.ts'
import { flowMutants } from './flows.ts'
import { followUpMutants } from './follow-ups.ts'
import { healthyServerMutants } from './healthy-servers.ts'
import { lateMailMutants } from './late-mail.ts'
import { legsMutants } from './legs.ts'
import { mailLossMutants } from './mail-loss.ts'
import type { Mutant } from './mutant.ts'
import { newLocationMutants } from './new-locations.ts'
import { commitMutants, notificationMutants, unconfirmedMutants } from './notifications.ts'
import { phoneMutants } from './phones.ts'
import { probeMutants } from './probe.ts'
import { remainingLocationMutants } from './remaining-locations.ts'
import { rotaMutants } from './rotas.ts'
import { routeMutants } from './routes.ts'
import { selfCheckMutants } from './self-checks.ts'
import { quorumMutants, verdictMutants } from './votes.ts'

export const mutants: Mutant[] = [
  ...quorumMutants,
  ...verdictMutants,
  ...selfCheckMutants,
  ...confirmationMutants,
  ...incidentMutants,
  ...noticeMutants,
  ...fleetMutants,
  ...boundMutants,
  ...commitMutants,
  ...alertingMutants,
  ...notificationMutants,
  ...unconfirmedMutants,
  ...faultCoverMutants,
  ...flowMutants,
  ...phoneMutants,
  ...probeMutants,
  ...routeMutants,
  ...legsMutants,
  ...mailLossMutants,
  ...rotaMutants,
  ...newLocationMutants,
  ...remainingLocationMutants,
  ...followUpMutants,
  ...healthyServerMutants,
  ...lateMailMutants,
]
