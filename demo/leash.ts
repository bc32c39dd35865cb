/** Preloaded in every child process of the demo, so that they stop if the demo is killed. */
process.on('disconnect', () => process.kill(process.pid, 'SIGTERM'))
process.channel?.unref()
