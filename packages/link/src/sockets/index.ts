// Listeners and local sockets. They load none of the code for links.
export { hasListener, type LifeSocket, openLifeSocket, watchListener } from "./life-socket.ts";
export { listenOn } from "./listen-on.ts";
export { loadTls } from "./load-tls.ts";
export { boundNameOf, connectInDirectory, listenInDirectory } from "./local-socket.ts";
export { socketRealmOf } from "./socket-realm.ts";
