/** Detects errors that are not visible on the page. */
import type { Page, Request } from 'playwright-core'

/** The browser logs each failed request without its URL, so responses are reported instead. */
const failedResponse = /^Failed to load resource: the server responded/

/** Reports script errors, failed requests and requests to other origins. */
export function watchFaults(page: Page, baseURL: string, report: (fault: string) => void): void {
  const unanswered = new Set<Request>()
  // A read that overlaps a deletion may be served after it. No page can prevent that 404.
  const overlapsDeletion = new WeakSet<Request>()
  page.on('pageerror', (error) => report(error.message))
  page.on('console', (message) => {
    if (message.type() === 'error' && !failedResponse.test(message.text())) report(message.text())
  })
  page.on('request', (request) => {
    if (!request.url().startsWith(baseURL)) report(request.url())
    unanswered.add(request)
    if ([...unanswered].some((one) => one.method() === 'DELETE'))
      for (const one of unanswered) if (one.method() === 'GET') overlapsDeletion.add(one)
  })
  page.on('requestfailed', (request) => unanswered.delete(request))
  page.on('response', (response) => {
    const request = response.request()
    const status = response.status()
    unanswered.delete(request)
    if (status >= 400 && !(status === 404 && overlapsDeletion.has(request)))
      report(`${status} for ${request.method()} ${request.url()}`)
  })
}
