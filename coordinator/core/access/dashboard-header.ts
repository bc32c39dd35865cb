/** Marks the dashboard's requests, which get the status 403 instead of 401, with the same error code. */
export const dashboardHeader = 'x-mailscout-dashboard'
