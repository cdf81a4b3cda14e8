/**
 * The local HTTP API for controlling a node.
 */

export { Accounts } from './accounts/accounts.ts'
export { type ApiAccess, readApiFile, removeApiFile, writeApiFile } from './api-file.ts'
export type { ApiOptions } from './app.ts'
export { buildApi } from './app.ts'
export { newToken } from './guard.ts'
export { MountedApis } from './mounted-apis.ts'
export { Sessions } from './page/sessions.ts'
export { SessionsFile } from './page/sessions-file.ts'
export { type ApiServer, startApi } from './server.ts'
export { readCertificate } from './tls-files.ts'
export { inboxListener } from './web-send/inbox-listener.ts'
export { webSendServer } from './web-send/web-send-server.ts'
