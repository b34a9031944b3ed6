import type { Tone } from "../../summary/page-view.ts";

const tones: Readonly<Record<string, Tone>> = {
  up: "good",
  succeeded: "good",
  finished: "good",
  running: "busy",
  waiting: "busy",
  lost: "bad",
  failed: "bad",
  excluded: "bad",
  "link down": "bad",
  "waits for memory": "bad",
};

export function toneOf(state: string): Tone {
  return tones[state] ?? "soft";
}

const stageColors = ["#2f6fb3", "#c2701c", "#2b7a4b", "#8a4fb0", "#3c8c93", "#8a7a1f", "#5b63c4"];

export function colorOf(stage: number): string {
  return stageColors[stage % stageColors.length] ?? "";
}

const numbers = new Intl.NumberFormat("en", { maximumFractionDigits: 0 });

export function numberText(value: number | undefined): string {
  return value === undefined ? "" : numbers.format(value);
}

/** Returns the date and time in the browser's zone, such as `2027-01-05 16:04:05 +01:00`. */
export function timeText(ms: number | undefined): string {
  const date = new Date(ms ?? NaN);
  const offset = -date.getTimezoneOffset();
  const local = new Date(date.getTime() + offset * 60_000);
  if (Number.isNaN(local.getTime())) return "";
  const zone = new Date(Math.abs(offset) * 60_000).toISOString().slice(11, 16);
  const text = local.toISOString().slice(0, -5).replace("T", " ");
  return offset === 0 ? `${text} UTC` : `${text} ${offset < 0 ? "-" : "+"}${zone}`;
}
