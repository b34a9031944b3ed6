import { readFileSync } from "node:fs";
import { defineConfig } from "vitepress";
import llmstxt from "vitepress-plugin-llms";
import { repositoryUrl } from "../../scripts/release/stage-package.mjs";
import { apiSidebars } from "./api-sidebar.ts";
import { guideGroups, guideParts, guideSidebars } from "./guide-sidebar.ts";

/** undefined: a checkout without a remote does not know the address of the repository, so pages have no links to it. */
const repository = repositoryUrl();
const { version } = JSON.parse(
  readFileSync(new URL("../../packages/dataset/package.json", import.meta.url), "utf8"),
) as {
  readonly version: string;
};

/** The path below which the site is served, such as `/tutti/`. */
const base = process.env["SITE_BASE"] ?? "/";

export default defineConfig({
  base,
  title: "Tutti",
  description: "Znodes and watches, Paxos and ZAB, and RDDs and DataFrames for Node.js",
  head: [["link", { rel: "icon", type: "image/svg+xml", href: `${base}favicon.svg` }]],
  srcExclude: ["**/node_modules/**"],
  // Otherwise every page contains all sidebars.
  metaChunk: true,
  markdown: {
    config(markdown) {
      // Links work in the repository, where they lead to the README of an example or to a documented declaration. The site has pages for
      // both. The title of a link to a declaration names its page.
      markdown.core.ruler.push("pages", ({ tokens }) => {
        for (const token of tokens.flatMap(({ children }) => children ?? [])) {
          const link = /^(?:\.\.\/)+examples\/(?:([\w-]+)\/)?README\.md$/.exec(token.attrGet("href") ?? "");
          if (link !== null) token.attrSet("href", `/examples/${link[1] ?? ""}`);
          const page = /^API: (.+)/.exec(token.attrGet("title") ?? "")?.[1];
          if (page !== undefined) token.attrs = [["href", `/api/${page}.md`]];
        }
      });
    },
  },
  vite: {
    plugins: [llmstxt({ ignoreFiles: ["api/**", "internals/**"], sidebar: guideGroups })],
  },
  themeConfig: {
    logo: "/favicon.svg",
    search: {
      provider: "local",
      options: {
        miniSearch: {
          searchOptions: {
            // VitePress sends this function to the browser as text, so it cannot use other variables.
            boostDocument: (page: string, term: string, section?: Record<string, unknown>) => {
              const title = String(section?.["title"]);
              if (page.includes("/api/")) {
                // A word of a guide is also in many pages of the API, so only names and error codes count fully there.
                const isName = title.toLowerCase() === term && /^[a-z]+[A-Z]|^[A-Z][a-z]+[A-Z]/.test(title);
                const isCode = page.includes("/api/errors") && title.includes("-") && title.split("-").includes(term);
                return isName ? 0.8 : isCode ? 0.6 : 0.05;
              }
              if (page.includes("/internals/")) return 0.1;
              // The sections of an example that are named like files have its source.
              if (page.includes("/examples/")) return /\.\w+$/.test(title) ? 0.1 : 1.1;
              // The top of a guide introduces its subject.
              return String(section?.["titles"]) === "" ? 1.5 : 1;
            },
          },
        },
      },
    },
    outline: [2, 3],
    nav: [
      ...guideParts.map(({ text, link }) => ({ text, link })),
      { text: "Examples", link: "/examples/" },
      { text: "API", link: "/api/" },
      {
        text: version,
        items: [
          { text: "Install", link: "/guide/install" },
          ...(repository === undefined ? [] : [{ text: "Other versions", link: `${repository}/tags` }]),
        ],
      },
    ],
    ...(repository === undefined
      ? {}
      : {
          socialLinks: [{ icon: "git", link: repository, ariaLabel: "Repository" }],
          editLink: { pattern: `${repository}/edit/main/docs/:path`, text: "Edit this page" },
        }),
    sidebar: { ...guideSidebars, ...apiSidebars },
  },
});
