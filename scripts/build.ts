/** `npm run build`: builds the responder as a single file, and the dashboard. */
import { buildResponder } from './build-responder.ts'
import { buildWeb } from './build-web.ts'

console.log('  building the dashboard and the responder …')
await Promise.all([buildResponder(), buildWeb()])
