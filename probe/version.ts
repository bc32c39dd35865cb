/** The version that this probe reports on the link and in its health reports. */
import manifest from '../package.json' with { type: 'json' }

export const version: string = manifest.version
