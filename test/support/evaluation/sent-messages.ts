import type { MessageStatus, SentMessage } from '../../../coordinator/core/loss/messages.ts'

const statuses: Record<string, MessageStatus> = { x: 'lost', '?': 'awaited' }

/** One message every `gapMs`, the first at `gapMs`: `.` has arrived, `?` is awaited and `x` is lost. */
export const sentMessages = (pattern: string, gapMs: number): SentMessage[] =>
  [...pattern].map((sign, index) => ({
    test_id: `test-${index}`,
    probe_id: 'probe',
    region: 'eu',
    sent_ms: (index + 1) * gapMs,
    status: statuses[sign] ?? 'arrived',
    rtt_ms: sign === '.' ? 2000 : null,
    mx: 'mx.acme.example',
    server: '192.0.2.1',
    server_name: 'mx.acme.example',
  }))
