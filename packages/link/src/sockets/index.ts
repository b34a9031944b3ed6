// Listeners, local sockets and proofs of life. They load none of the code for links.
export { type LifeMark, type LifeSocket, openLifeMark, openLifeSocket, removeLifeSocket } from "./life-socket.ts";
export { listenAtOnce } from "./listen-at-once.ts";
export { listenOn } from "./listen-on.ts";
export { loadTls } from "./load-tls.ts";
export { boundNameOf, connectInDirectory, listenInDirectory, listenWithoutFile } from "./local-socket.ts";
export { connectToOwner, type Liveness, probeOwner } from "./probe-owner.ts";
export { type MonitoringPort, serveMonitoring } from "./serve-monitoring.ts";
export { sharesRealmWithHost, shortHashOf, socketRealmOf } from "./socket-realm.ts";
