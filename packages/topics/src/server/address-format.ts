import type { AddressFormat } from "@tutti/consensus/internal";
import { formatAddress, parseAddress } from "@tutti/stdx";
import type { KafkaMemberServer } from "./start-kafka-member.ts";

/** `HOST:CLIENTPORT:LINKPORT`, followed by `;CLIENTHOST` if clients use another host. */
export const addressFormat: AddressFormat<KafkaMemberServer> = {
  format: ({ host, port, clientHost = host, clientPort }) =>
    `${formatAddress({ host, port: clientPort })}:${port}${clientHost === host ? "" : `;${clientHost}`}`,
  parse: (_id, text) => {
    const [, address = "", port, clientHost] = /^([^;]+):(\d+)(?:;(.+))?$/.exec(text) ?? [];
    const client = parseAddress(address);
    return (
      client && { host: client.host, clientPort: client.port, port: Number(port), ...(clientHost && { clientHost }) }
    );
  },
};
