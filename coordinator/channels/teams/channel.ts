/** A Microsoft Teams workflow that posts to a channel when it receives a webhook request. */
import type { Channel } from '../channel.ts'
import { secretUrl } from '../fields.ts'
import { outcomeOf, post, postJson, type ResponseReader } from '../http/post.ts'
import { cardOf } from './render.ts'

export const teams: Channel = {
  title: 'Microsoft Teams',
  fields: {
    address: secretUrl(
      'Workflow URL',
      'The URL of a workflow that posts to a channel when it receives a webhook request',
      'https://….powerplatform.com/…',
    ),
  },
  send: ({ address }, outgoing, way) => post('teams', postJson(address, cardOf(outgoing)), way, read),
}

const read: ResponseReader = ({ status, body }) => {
  const code = /\b(WorkflowTriggerIsNotEnabled|WorkflowNotFound)\b/.exec(body)?.[1]
  if (code !== undefined)
    return { outcome: 'gone', said: `${status} The workflow is turned off or deleted in Teams (${code})` }
  // The older connectors respond with 200, and name the real status in the text.
  const inner = /Teams endpoint returned HTTP error ([45]\d\d)/.exec(body)?.[1]
  if (inner !== undefined) return { outcome: outcomeOf(Number(inner)) }
  if (status === 200 && /delivery failed/i.test(body)) return { outcome: 'refused' }
  return status === 202 && body.trim() === ''
    ? { said: '202 The workflow has started. Only the channel shows whether it posted the card.' }
    : undefined
}
