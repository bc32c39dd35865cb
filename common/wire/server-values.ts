/** The values that the parts of a server report share. */
import { Type } from 'typebox'
import { responseCharsMax } from '../limits.ts'

export const Count = Type.Integer({ minimum: 0, maximum: 1e15 })
export const Response = Type.String({ maxLength: responseCharsMax })
export const QueueId = Type.String({ pattern: '^[A-Za-z0-9-]{1,40}$' })
