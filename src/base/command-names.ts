/**
 * The CLI's command names, for recognising a command in a message.
 */

const NAMES =
  'start|open|service|id|status|stats|events|doctor|restart|stop|leave|config|console|send|offers|receive|shares?|unshare|scan|link|put|replicas|search|get|update|cat|downloads|pause|resume|cancel|uploads|follows?|unfollow|want|peers|connect|disconnect|browse|group|blocks?|unblock|lan|user|value|sum|count|mean|min|max|demo|testnet|dht|ring|simulate|completion|help'

/**
 * The source of a regular expression for a command's name that does not begin a longer word, file name or
 * path.
 */
export const COMMAND_NAME_PATTERN = `(?:${NAMES})(?![\\w/\\\\.-]*[\\w/\\\\])`
