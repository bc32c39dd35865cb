import { elks46 } from './46elks.ts'
import { bulksms } from './bulksms.ts'
import { clickatell } from './clickatell.ts'
import { consoleKind } from './console.ts'
import { http } from './http.ts'
import { kannel } from './kannel.ts'
import type { Kind } from './kind.ts'
import { messagebird } from './messagebird.ts'
import { smstools } from './smstools.ts'
import { twilio } from './twilio.ts'
import { vonage } from './vonage.ts'

export const kinds = {
  kannel,
  smstools,
  twilio,
  vonage,
  clickatell,
  messagebird,
  bulksms,
  '46elks': elks46,
  http,
  console: consoleKind,
} satisfies Record<string, Kind>
