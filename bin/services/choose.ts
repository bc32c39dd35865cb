/** Decides whether a command works on a service's data, and so gets that service's settings. */
import type { Environment } from '../../common/config.ts'
import type { Service } from './find.ts'

export type Caller = {
  isRoot: boolean
  /** The real path of an explicit DATA_DIR. */
  dataDir: string | undefined
  /** This user's default data folder holds an installation. */
  hasOwnData: boolean
  /** The command may be meant to fill that folder, as `restore` does. */
  needsNoData: boolean
}

export type Choice =
  /** The command has nothing to do with a service. */
  | { use: 'own' }
  | { use: 'service'; service: Service }
  /** It can run, but without the settings of a service that was perhaps meant. */
  | { use: 'own-with-warning'; service: Service }
  | { use: 'sudo'; service: Service }

/** `services`: those that the command could be for. The earlier one wins a tie. */
export function chooseSettings(caller: Caller, services: readonly Service[]): Choice {
  const isExplicit = caller.dataDir !== undefined
  const [service] = services
    .filter((one) => signsOfUse(one) > 0 && (!isExplicit || one.data.realPath === caller.dataDir))
    .toSorted((a, b) => signsOfUse(b) - signsOfUse(a))
  if (service === undefined) return { use: 'own' }
  if (caller.isRoot) return { use: 'service', service }
  if (!isExplicit && caller.hasOwnData) return { use: 'own' }

  const isServiceUser = service.data.isWritable
  if (isServiceUser && service.files.every((file) => file.isReadable)) return { use: 'service', service }
  // Scripts run as the service's user with its DATA_DIR, and bring the other settings themselves.
  const canRun = isServiceUser ? isExplicit : !isExplicit && caller.needsNoData
  return { use: canRun ? 'own-with-warning' : 'sudo', service }
}

/** Two units share a data folder, and a host may keep the settings of a role that it no longer has. */
function signsOfUse({ isActive, isEnabled, files, data }: Service): number {
  if (isActive) return 4
  if (isEnabled) return 3
  if (files.length > 0) return 2
  return data.exists ? 1 : 0
}

/** Explicit settings win, even if empty, and also over another spelling such as `NAME_FILE` or `name`. */
export function mergeSettings(ofService: Environment, explicit: Environment): Environment {
  const subject = (name: string) => name.toUpperCase().replace(/_FILE$/, '')
  const given = new Set(Object.keys(explicit).map(subject))
  const kept = Object.entries(ofService).filter(([name]) => !given.has(subject(name)))
  return { ...Object.fromEntries(kept), ...explicit }
}
