// Opens the built site in Chromium, as on a desktop and on a phone, and checks its menus, its search, and that no page is too wide:
// `npm run test:stress -- site [guide/rdd.html] [--pictures FOLDER]`. Without names it opens all pages.
// `--pictures` stores pictures of the named pages in both themes, of a section if the name has an anchor.
import { existsSync, globSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import path from "node:path";
import { parseArgs } from "node:util";
import { createTally, openBrowser, type BrowserPage, type Tally } from "@tutti/testkit";

const site = path.resolve(import.meta.dirname, "../../docs/.vitepress/dist");
/** The path for which the site was built. Nothing is served outside it. */
const base = process.env["SITE_BASE"] ?? "/";
const sizes = [
  { width: 1280, height: 900 },
  { width: 390, height: 844 },
];
/** Words that people search for, and the page that answers each. An anchor asks for that section. */
const searches = {
  pivot: "how-to/pivot",
  UDF: "guide/udf",
  "JSON HTTP": "how-to/in-a-server",
  cron: "how-to/schedule",
  "dead letter": "guide/topics",
  kubernetes: "guide/deploy",
  znode: "guide/znodes",
  BullMQ: "guide/comparison",
  "distributed lock": "how-to/lock",
  "leader election": "how-to/election",
  "start a zookeeper server": "guide/ensemble",
  zab: "guide/paxos-and-zab",
  paxos: "guide/paxos-and-zab",
  raft: "guide/paxos-and-zab",
  "cache rdd": "how-to/rdd-stages",
  socket: "how-to/sockets",
  "Azure limit": "reference/files-remote#limits-of-azure",
  "bucket retry": "reference/files-remote#retry-rules-for-buckets",
  "word count": "examples/word-count",
  createContext: "api/dataset/context#createContext",
  createExecutor: "api/runtime/create#createExecutor",
  createLock: "api/coord/locks#createLock",
  startServer: "api/coord/server#startServer",
  openTypedReplica: "api/consensus/typed#openTypedReplica",
  openTopics: "api/topics/open#openTopics",
  deltaTable: "api/connectors/delta#deltaTable",
  "session-expired": "api/errors#coord-session-expired",
  "connection-lost": "api/errors",
  "cannot-travel": "api/errors",
};
const types: Readonly<Record<string, string>> = {
  ".html": "text/html",
  ".js": "text/javascript",
  ".css": "text/css",
  ".svg": "image/svg+xml",
};

if (!existsSync(site)) throw new Error("the site is not built: run `npm run docs` first");

const server = createServer((request, response) => {
  const { pathname } = new URL(request.url ?? "/", "http://site");
  if (!pathname.startsWith(base)) return void response.writeHead(404).end();
  const name = (pathname.endsWith("/") ? `${pathname}index.html` : pathname).slice(base.length);
  try {
    const file = path.extname(name) === "" ? `${name}.html` : name;
    const body = readFileSync(path.join(site, decodeURIComponent(file)));
    response.writeHead(200, { "content-type": types[path.extname(file)] ?? "application/octet-stream" }).end(body);
  } catch {
    response.writeHead(404).end();
  }
});
await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
const origin = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;

const { values, positionals } = parseArgs({ options: { pictures: { type: "string" } }, allowPositionals: true });
const browser = await openBrowser();
try {
  if (values.pictures === undefined) {
    const tally = createTally();
    await checkNavigation(browser, tally);
    await checkSearch(browser, tally);
    await checkWidths(browser, tally);
    process.exitCode = tally.finish();
  } else await takePictures(browser, values.pictures);
} finally {
  await browser.close();
  server.close();
  server.closeAllConnections();
}

async function show(page: BrowserPage, name: string): Promise<void> {
  if (!existsSync(path.join(site, name.replace(/#.*/, "")))) throw new Error(`the site has no page ${name}`);
  await page.open(`${origin}${base}${name}`);
  await page.until(`location.href === "${origin}${base}${name}" && document.readyState === "complete"`);
  if (name.includes("#")) await page.until("scrollY > 0");
}

/** Clicks with the mouse on the first element with this text that a user can see, once it has stopped moving. */
async function click(page: BrowserPage, selector: string, text: string = ""): Promise<void> {
  await page.until(`(() => {
    const before = JSON.stringify(window.clickPoint);
    window.clickPoint = [...document.querySelectorAll(${JSON.stringify(selector)})].flatMap((one) => {
      if (!one.textContent.includes(${JSON.stringify(text)})) return [];
      const { left, top, width, height } = one.getBoundingClientRect();
      const point = { x: left + width / 2, y: top + height / 2 };
      return one.contains(document.elementFromPoint(point.x, point.y)) ? [point] : [];
    })[0];
    return window.clickPoint !== undefined && JSON.stringify(window.clickPoint) === before;
  })()`);
  const point = await page.evaluate<{ x: number; y: number }>("window.clickPoint");
  await page.mouse("press", point);
  await page.mouse("release", point);
}

async function checkNavigation(page: BrowserPage, tally: Tally): Promise<void> {
  const shows = (title: string): Promise<void> =>
    page.until(`document.querySelector(".vp-doc h1")?.textContent.includes(${JSON.stringify(title)}) === true`);
  for (const size of sizes) {
    const isPhone = size.width < 768;
    const check = (name: string, steps: () => Promise<void>): Promise<unknown> =>
      tally.check(`${name}, at ${size.width} pixels`, async () => {
        await page.look({ theme: "light", ...size });
        await show(page, "guide/overview.html");
        await page.until(`document.querySelector("#app").__vue_app__ !== undefined`);
        await steps();
      });
    await check("the sidebar leads to another page", async () => {
      if (isPhone) await click(page, ".VPLocalNav .menu");
      await click(page, ".VPSidebar a", "Glossary");
      await shows("Glossary");
    });
    await check("the menu leads to another part", async () => {
      if (isPhone) await click(page, ".VPNavBarHamburger");
      await click(page, ".VPNav a", "Examples");
      await shows("Examples");
    });
    await check("a typed search leads to its result", async () => {
      await page.evaluate("sessionStorage.clear()");
      await click(page, ".DocSearch-Button");
      await page.until(`document.activeElement?.id === "localsearch-input"`);
      await page.type("glossary");
      await click(page, "a.result", "Glossary");
      await shows("Glossary");
    });
  }
}

async function checkSearch(page: BrowserPage, tally: Tally): Promise<void> {
  await page.look({ theme: "light", width: 1280, height: 900 });
  await show(page, "index.html");
  await page.until(
    `document.querySelector("#localsearch-input") !== null || (document.querySelector(".DocSearch-Button").click(), false)`,
  );
  const type = (words: string): Promise<void> =>
    page.evaluate(`(() => {
      const input = document.querySelector("#localsearch-input");
      input.value = ${JSON.stringify(words)};
      input.dispatchEvent(new Event("input"));
    })()`);
  for (const [words, answer] of Object.entries(searches)) {
    await tally.check(`a search for "${words}" has ${answer} among its first three results`, async () => {
      // The results of the search before must not count.
      await type("");
      await page.until(`document.querySelector("a.result") === null`);
      await type(words);
      await page.until(`document.querySelector("a.result") !== null`);
      const first = await page.evaluate<string[]>(
        `[...document.querySelectorAll("a.result")].slice(0, 3).map((one) => one.pathname + one.hash)`,
      );
      const found = first.map((address) => address.slice(base.length).replace(".html", ""));
      if (!found.some((one) => one === answer || one.startsWith(`${answer}#`)))
        throw new Error(`got ${found.join(", ")}`);
    });
  }
}

async function checkWidths(page: BrowserPage, tally: Tally): Promise<void> {
  const checked = positionals.length > 0 ? positionals : globSync("**/*.html", { cwd: site }).toSorted();
  for (const size of sizes) {
    await page.look({ theme: "light", ...size });
    for (const file of checked) {
      await show(page, file);
      const wide = await page.evaluate<string>(`(() => {
        const limit = document.documentElement.clientWidth;
        if (document.documentElement.scrollWidth <= limit) return "";
        const over = [...document.querySelectorAll(".vp-doc *")].find((one) => one.getBoundingClientRect().right > limit);
        return "its " + (over?.tagName ?? "page") + " " + (over?.textContent ?? "").slice(0, 60);
      })()`);
      tally.record(`${file} fits into ${size.width} pixels`, wide === "" ? undefined : wide);
    }
  }
}

async function takePictures(page: BrowserPage, folder: string): Promise<void> {
  mkdirSync(folder, { recursive: true });
  for (const name of positionals) {
    for (const size of sizes) {
      for (const theme of ["light", "dark"] as const) {
        await page.look({ theme, ...size });
        await show(page, name);
        const file = `${name.replaceAll(/\W+/g, "-")}-${size.width}-${theme}.png`;
        writeFileSync(path.join(folder, file), await page.screenshot({ theme, ...size }));
      }
    }
  }
}
