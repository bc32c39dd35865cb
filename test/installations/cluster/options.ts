import { commonOptions } from '../kills/command.ts'

export const options = { ...commonOptions, failures: { type: 'string', default: '20' } } as const
