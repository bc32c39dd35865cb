/** `npm run build`: builds the responder as a single file, the probe's archive, and the dashboard. */
import { buildProbe } from './build-probe.ts'
import { buildResponder } from './build-responder.ts'
import { buildWeb } from './build-web.ts'

console.log('  building the dashboard, the probe and the responder …')
await Promise.all([buildProbe(), buildResponder(), buildWeb()])
