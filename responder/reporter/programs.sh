# ---- the awk programs, for mawk and gawk. They stand in single quotes, so they contain none. --------------

times_awk='
#INCLUDE ../reporter/awk/times.awk
'

exim_spool_awk='
#INCLUDE ../reporter/awk/exim-spool.awk
'

shared_awk='
#INCLUDE ../reporter/awk/text.awk

#INCLUDE ../reporter/awk/privacy.awk

#INCLUDE ../reporter/awk/phrases.awk

#INCLUDE ../reporter/awk/ranking.awk

#INCLUDE ../reporter/awk/ours.awk

#INCLUDE ../reporter/awk/postfix-next.awk

#INCLUDE ../reporter/awk/exim-fields.awk
'

counts_awk='
#INCLUDE ../reporter/counts/input.awk

#INCLUDE ../reporter/counts/state.awk

#INCLUDE ../reporter/counts/series.awk

#INCLUDE ../reporter/counts/postfix.awk

#INCLUDE ../reporter/counts/exim.awk

#INCLUDE ../reporter/counts/replies.awk

#INCLUDE ../reporter/counts/providers.awk

#INCLUDE ../reporter/counts/surges.awk

#INCLUDE ../reporter/counts/faults.awk

#INCLUDE ../reporter/counts/blocklists.awk

#INCLUDE ../reporter/counts/traffic.awk
'

report_awk='
#INCLUDE ../reporter/awk/input.awk

#INCLUDE ../reporter/awk/messages.awk

#INCLUDE ../reporter/awk/events.awk

#INCLUDE ../reporter/awk/queue.awk

#INCLUDE ../reporter/awk/postfix-queue.awk

#INCLUDE ../reporter/awk/postfix-log.awk

#INCLUDE ../reporter/awk/exim-queue.awk

#INCLUDE ../reporter/awk/exim-log.awk

#INCLUDE ../reporter/awk/responder-log.awk

#INCLUDE ../reporter/awk/tests.awk

#INCLUDE ../reporter/awk/report.awk
'
