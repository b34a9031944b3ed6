// The choices of the user are in the fragment of the address, so that a reload, a bookmark and "back" keep them.
import { pageQueryOf, type PageQuery } from "../../summary/page-view.ts";

export function currentQuery(): PageQuery {
  return pageQueryOf(new URLSearchParams(location.hash.slice(1)));
}

export function parametersOf(query: PageQuery): string {
  return String(new URLSearchParams(Object.entries({ ...query }).filter(([, value]) => value !== "")));
}

/** Returns the address of the page with some other choices. An empty fragment would scroll to the top. */
export function addressWith(changes: Partial<PageQuery>): string {
  return `#${parametersOf({ ...currentQuery(), ...changes }) || "all"}`;
}
