import { Socket } from "node:net";
import { Duplex } from "node:stream";
import type { Cut, CuttingProxy } from "@tutti/testkit";

/** Cuts the connections of this process at a request and its retries. Region servers announce their own addresses, which bypass a proxy. */
export function cutSockets(): Pick<CuttingProxy, "plan"> & Disposable {
  let cut: Cut | undefined;
  Socket.prototype.write = function (this: Socket, bytes: Uint8Array | string, ...rest: unknown[]): boolean {
    const reset = (): false => {
      this.destroy(Object.assign(new Error("read ECONNRESET"), { code: "ECONNRESET", syscall: "read" }));
      return false;
    };
    const lost = cut?.at.test(Buffer.from(bytes).toString("latin1")) === true ? cut.lost : undefined;
    if (lost === "response") this.push = reset;
    return lost === "request" ? reset() : Duplex.prototype.write.call(this, bytes, ...(rest as [BufferEncoding]));
  };
  return {
    plan: (next) => void (cut = next),
    [Symbol.dispose]: () => void Reflect.deleteProperty(Socket.prototype, "write"),
  };
}
