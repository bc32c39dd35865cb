import { installationReview } from '../../../coordinator/flow/warnings/installation.ts'

/** One review, as by a coordinator that has just started. */
export const reviewInstallation = (context: Parameters<typeof installationReview>[0]): Promise<void> =>
  installationReview(context)()
