import { render } from "preact";
import type { PageView } from "../../summary/page-view.ts";
import { currentQuery, parametersOf } from "./address.ts";
import { MonitorPage, tabTitleOf, type Silence } from "./monitor-page.tsx";

const askEveryMs = 1000;

/** A process that is paused or cut off accepts the request and never responds. */
const responseMsMax = 4000;

const root = document.getElementById("page") as HTMLElement;

let view: PageView | undefined;
/** The job that `view` was asked for. */
let askedJob = "";
/** The job that the page has scrolled to. */
let revealedJob = "";
let respondedMs: number | undefined;
let silence: Silence | undefined;
let request: AbortController | undefined;
let timer: ReturnType<typeof setTimeout> | undefined;
/** True while a button of the mouse is down. A row that moved now would lose its click. */
let isPressed = false;

/** Asks for the data that the address names, and again after a while. A hidden tab does not ask. */
async function refresh(): Promise<void> {
  clearTimeout(timer);
  request?.abort();
  const own = new AbortController();
  request = own;
  const deadline = setTimeout(() => own.abort(), responseMsMax);
  const query = currentQuery();
  let problem: string | undefined;
  try {
    const response = await fetch(`view?${parametersOf(query)}`, { signal: own.signal });
    if (!response.ok) problem = await response.text();
    else view = (await response.json()) as PageView;
  } catch {
    problem = "";
  }
  clearTimeout(deadline);
  if (request !== own) return;
  if (problem === undefined) {
    askedJob = query.job;
    respondedMs = Date.now();
  }
  silence = problem === undefined ? undefined : { sinceMs: respondedMs, problem };
  if (!document.hidden) timer = setTimeout(() => void refresh(), askEveryMs);
  draw();
}

function draw(): void {
  if (isPressed) return;
  const restore = rememberUser();
  const scrollBack = rememberPlace();
  const width = Math.max(240, Math.min(root.clientWidth, 1152) - 34);
  render(<MonitorPage view={view} query={currentQuery()} askedJob={askedJob} silence={silence} width={width} />, root);
  document.title = tabTitleOf({ view, silence });
  restore();
  scrollBack();
  if (askedJob !== revealedJob) {
    // The next Tab then goes into the details.
    document.getElementById("job")?.focus({ preventScroll: true });
    document.getElementById("job")?.scrollIntoView();
  }
  revealedJob = askedJob;
}

/** Returns a function that keeps the part in sight at its place, although the tables above it grow or shrink. */
function rememberPlace(): () => void {
  const isInSight = (part: Element): boolean => {
    const { top, bottom } = part.getBoundingClientRect();
    return bottom > 0 && top < innerHeight;
  };
  const parts = [...document.querySelectorAll("#job"), ...document.querySelectorAll("main > *")];
  const anchor = scrollY > 0 ? parts.find(isInSight) : undefined;
  const top = anchor?.getBoundingClientRect().top ?? 0;
  return () => {
    const shift = anchor?.isConnected === true ? anchor.getBoundingClientRect().top - top : 0;
    if (Math.abs(shift) >= 1) scrollBy(0, Math.round(shift));
  };
}

/** A row that moves loses the focus and the selection. Returns a function that restores them. */
function rememberUser(): () => void {
  const focused = document.activeElement;
  const selection = getSelection();
  const {
    anchorNode,
    anchorOffset = 0,
    focusNode,
    focusOffset = 0,
  } = selection?.isCollapsed === false ? selection : {};
  return () => {
    if (focused instanceof HTMLElement && focused !== document.activeElement) focused.focus({ preventScroll: true });
    if (!hasOffset(anchorNode, anchorOffset) || !hasOffset(focusNode, focusOffset)) return;
    if (selection?.anchorNode !== anchorNode || selection.focusNode !== focusNode)
      selection?.setBaseAndExtent(anchorNode, anchorOffset, focusNode, focusOffset);
  };
}

function hasOffset(node: Node | null | undefined, offset: number): node is Node {
  return node?.isConnected === true && offset <= (node.nodeValue ?? node.childNodes).length;
}

/** Draws after the click that follows the release. */
function release(): void {
  if (!isPressed) return;
  isPressed = false;
  setTimeout(draw);
}

// Menus take the release of the button, so only a press on a row or a link holds the page.
addEventListener("pointerdown", ({ button, target }) => {
  isPressed = button === 0 && target instanceof Element && target.closest("tr, a") !== null;
});
for (const name of ["pointerup", "pointercancel", "contextmenu", "blur"]) addEventListener(name, release);
addEventListener("resize", draw);
addEventListener("hashchange", () => void refresh());
document.addEventListener("visibilitychange", () => void refresh());
void refresh();
