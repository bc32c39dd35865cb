import type { Environment } from '../../../common/config.ts'
import type { FromEnvironment } from '../../settings/installation-settings.ts'
import type { StoredSettings } from '../../settings/stored.ts'

/** All that the watching thread needs, so that it depends on neither the main thread nor DATA_DIR. */
export type HangSetup = {
  /** Shared memory, which the main thread counts up. */
  beats: Int32Array
  /** Shared memory: 1 while the operator knows that this coordinator is down. */
  isAlerted: Int32Array
  host: string
  outageFile: string
  exitsOnHang: boolean
  environment: FromEnvironment
  stored: StoredSettings
  proxyVariables: Environment
}
