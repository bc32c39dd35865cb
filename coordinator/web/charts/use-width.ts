import { useLayoutEffect, useRef, useState } from 'preact/hooks'

/** The width of the element that gets `host` as its ref, for a chart that is drawn in pixels. */
export function useWidth() {
  const host = useRef<HTMLDivElement>(null)
  const [width, setWidth] = useState(600)
  useLayoutEffect(() => {
    const observer = new ResizeObserver(([entry]) => setWidth(Math.max(200, entry?.contentRect.width ?? 0)))
    if (host.current) observer.observe(host.current)
    return () => observer.disconnect()
  }, [])
  return { host, width }
}
