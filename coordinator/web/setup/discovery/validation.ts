/** Validates the monitors that an answer affects, so that an error appears at its question. */
import { useState } from 'preact/hooks'
import { ApiError } from '../../api/problem.ts'
import type { FieldError } from '../../api/resources.ts'
import { fieldErrorSentence } from '../../forms/labels.ts'
import { useSession } from '../../state/session.tsx'
import type { NewMonitor } from './selection.ts'

export type Validation = ReturnType<typeof useValidation>

/** `addressLabel`: the label of the question's field for the monitor's address, if it has one. */
export function useValidation(customer_id: string, monitors: readonly NewMonitor[], addressLabel?: string) {
  const { api } = useSession()
  const asked = JSON.stringify(monitors)
  const [refused, setRefused] = useState({ asked, errors: [] as FieldError[] })
  const errors = refused.asked === asked ? refused.errors : []
  const ofAddress =
    addressLabel === undefined ? undefined : errors.find(({ field }) => field === 'target.address')
  const others = errors.filter((error) => error !== ofAddress).map((error) => fieldErrorSentence(error))
  const errorsOf = (monitor: NewMonitor) =>
    api.post('/monitors/validation', { customer_id, ...monitor }).then(
      () => [],
      (error: unknown) => {
        const ofFields =
          error instanceof ApiError ? error.errors.filter(({ code }) => code !== 'request_refused') : []
        return ofFields.length > 0 ? ofFields : Promise.reject(error)
      },
    )
  return {
    addressError: ofAddress && fieldErrorSentence(ofAddress, addressLabel),
    /** The errors that no field shows. */
    sentence: [...new Set(others)].join(' '),
    /** Whether all are valid. */
    async run(): Promise<boolean> {
      const errors = (await Promise.all(monitors.map(errorsOf))).flat()
      setRefused({ asked, errors })
      return errors.length === 0
    },
  }
}
