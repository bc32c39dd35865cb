/** No simulated monitor belongs to a mail system, so no incident joins another one. */
import type { Operations } from '../../../coordinator/store/flow-store.ts'

type SystemOperations = Pick<
  Operations,
  | 'mergeWaiting'
  | 'readSchedules'
  | 'readMembers'
  | 'lockMembers'
  | 'joinIncident'
  | 'partIncident'
  | 'lockJoined'
  | 'rewordAllClear'
  | 'assignedProbes'
>

export const noMailSystems: SystemOperations = {
  readSchedules: async () => [],
  mergeWaiting: async () => [],
  readMembers: async () => [],
  lockMembers: async () => [],
  joinIncident: async () => false,
  partIncident: async () => {},
  lockJoined: async () => [],
  rewordAllClear: async () => [],
  assignedProbes: async () => [],
}
