/** The build writes this into the bundle. When run from source, the version is `source`. */
declare const MAILSCOUT_VERSION: string | undefined

export const responderVersion = typeof MAILSCOUT_VERSION === 'string' ? MAILSCOUT_VERSION : 'source'
