import type { Destination } from '../channel.ts'

/** `root` is the server's URL, which may have a path and a login. */
export function topicOf({ address, token }: Destination) {
  const root = new URL(address)
  const topic = root.pathname.slice(root.pathname.lastIndexOf('/') + 1)
  root.pathname = root.pathname.slice(0, -topic.length)
  const login: Record<string, string> = token === undefined ? {} : { authorization: `Bearer ${token}` }
  return { root, topic, login }
}
