/**
 * The configuration as a whole: export, apply, and onboarding a customer in one request. What onboarding
 * keeps or replaces is decided in manage/onboarding and core/merge.ts.
 */
import type { Feature } from '../feature.ts'
import { registerConfig } from './api/config.ts'
import { registerOnboarding } from './api/onboarding.ts'

export const configuration: Feature = {
  routes: [registerOnboarding],
  heavyRoutes: [registerConfig],
}
