import path from "node:path";
import { isRemote, plainName, withMainScheme } from "../files/location.ts";

/** Returns the `location` of a file, a directory or a glob. All spellings of a name give the same one. */
export function fileLocation(name: string): string {
  if (isRemote(name)) return withMainScheme(name).replace(/\/+$/, "");
  return `file:${path.resolve(plainName(name)).replaceAll(path.sep, "/")}`;
}

/** True if a location is a place, or below it. */
export function isWithin(place: string, location: string): boolean {
  return location === place || location.startsWith(place.endsWith("/") ? place : `${place}/`);
}
