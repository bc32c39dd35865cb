/** What onboarding and `apply` show of a monitor's coverage. */
import { Type } from 'typebox'
import { field, Int, Num, Text } from '../schemas.ts'

export const coverageFields = {
  detection_bound_s: field(
    Num,
    'Its maximum time to alert in seconds, once a test has passed and with all locations healthy',
    540,
  ),
  vantages: field(Int, 'How many locations test it', 3),
  locations: Type.Array(Text, {
    description:
      'The regions of the working probes that test it, or are about to. After a dry run, a new monitor may ' +
      'get other ones',
    examples: [['ap', 'eu', 'us']],
  }),
}
