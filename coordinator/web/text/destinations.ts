import { type ChannelKind, channelNames } from '../../core/notifications/channels.ts'
import type { TestMessage } from '../api/resources.ts'
import type { Mark } from './verdicts.ts'

/** For use within a sentence. An unknown channel, from a newer coordinator, keeps its API name. */
export const channelName = (kind: string): string => channelNames[kind as ChannelKind] ?? kind

/** For use as a label. ntfy spells its name in lower case. */
export const channelTitle = (kind: string): string =>
  kind === 'ntfy' ? kind : channelName(kind).replace(/^./, (letter) => letter.toUpperCase())

export const disabledMark: Mark = {
  tone: 'bad',
  shape: 'cross',
  word: 'disabled: it gets no alerts until a test succeeds',
  meaning: '',
}

const outcomes: Record<string, [Mark['tone'], string]> = {
  accepted: ['good', 'Accepted'],
  unavailable: ['bad', 'Not accepted (an alert would be retried)'],
  refused: ['bad', 'Not accepted'],
  gone: ['bad', 'The destination no longer exists'],
}

export function testMessageText({ outcome, response }: TestMessage): { tone: Mark['tone']; text: string } {
  const [tone, text] = outcomes[outcome] ?? ['warn', 'Delivery is uncertain']
  return { tone, text: response ? `${text}: ${response}` : `${text}.` }
}
