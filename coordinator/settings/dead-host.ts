import type { SettingsReader } from '../../common/config.ts'
import { deadHostDelayMs } from '../core/operations/dead-host.ts'

/** ntfy accepts no shorter delay than 10 seconds. */
export function readDeadHostDelayMs(settings: SettingsReader): number {
  const max = deadHostDelayMs / 1000
  return settings.integer('MAILSCOUT_DEAD_HOST_S', max, { min: 10, max }) * 1000
}
