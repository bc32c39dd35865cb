/** A new install command is shown on the probe's page, wherever it was asked for. */
import { useLayoutEffect, useState } from 'preact/hooks'
import type { Probe } from '../../api/resources.ts'
import { probeHref } from '../../links.ts'

let openPage: { id: string; show: (enrollment: Probe) => void } | undefined
let onItsWay: Probe | undefined

export function showEnrollment(enrollment: Probe): void {
  if (openPage?.id === enrollment.id) openPage.show(enrollment)
  else onItsWay = enrollment
  // The page that has just created the probe shows the command itself.
  if (!location.hash.startsWith('#/probes/new')) location.hash = probeHref(enrollment.id)
}

/** `item` has the command if the probe has just been created. */
export function useEnrollment(item: Probe): Probe | undefined {
  const [enrollment, show] = useState(item.enrolment_token === undefined ? undefined : item)
  useLayoutEffect(() => {
    if (onItsWay?.id === item.id) show(onItsWay)
    onItsWay = undefined
    openPage = { id: item.id, show }
    return () => {
      if (openPage?.show === show) openPage = undefined
    }
  }, [item.id])
  return enrollment
}
