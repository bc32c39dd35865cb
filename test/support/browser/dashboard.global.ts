/** Builds the dashboard once for all browser tests. */
import { buildWeb } from '../../../scripts/build-web.ts'

export const setup = (): Promise<void> => buildWeb()
