/** The current route of the dashboard. */
import { useEffect, useRef, useState } from 'preact/hooks'
import { overviewHref, type Params, parseRoute, type Route, withQuery } from '../links.ts'

export type Routing = {
  route: Route
  /** Changes filters without adding a history entry for each keystroke. */
  setParams: (params: Params) => void
  /** The overview with its most recent filters. */
  backHref: string
}

export function useRouting(): Routing {
  const [hash, setHash] = useState(location.hash)
  useEffect(() => {
    const listener = () => {
      setHash(location.hash)
      scrollTo(0, 0)
    }
    addEventListener('hashchange', listener)
    return () => removeEventListener('hashchange', listener)
  }, [])
  const route = parseRoute(hash)
  const back = useRef(overviewHref)
  if (route.collection === '') back.current = withQuery(overviewHref, route.params)
  const setParams = (params: Params) => {
    const [path] = location.hash.split('?')
    history.replaceState(
      null,
      '',
      withQuery(path || overviewHref, { ...parseRoute(location.hash).params, ...params }),
    )
    setHash(location.hash)
  }
  return { route, setParams, backHref: back.current }
}
