/** Loaded first in every part of the trial: if the trial is killed, its parts stop too. */
process.on('disconnect', () => process.kill(process.pid, 'SIGTERM'))
process.channel?.unref()
