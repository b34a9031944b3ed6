import { readFileSync } from "node:fs";
import { defineConfig } from "vitepress";
import llmstxt from "vitepress-plugin-llms";
import { repositoryUrl } from "../../scripts/release/stage-package.mjs";
import { apiSidebars } from "./api-sidebar.ts";
import { comingFrom, guideSidebar, packageGuides } from "./guide-sidebar.ts";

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
  description: "Locks, SQL over files, parallel jobs, topics and streams inside a Node.js process",
  head: [["link", { rel: "icon", type: "image/svg+xml", href: `${base}favicon.svg` }]],
  srcExclude: ["**/node_modules/**"],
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
    plugins: [llmstxt({ ignoreFiles: ["api/**", "design/**", "contributing/**"] })],
  },
  themeConfig: {
    logo: "/favicon.svg",
    search: {
      provider: "local",
      options: {
        miniSearch: {
          searchOptions: {
            // A word of a guide is also in many pages of the API.
            boostDocument: (page: string) =>
              page.includes("/api/") ? 0.05 : /\/(design|contributing)\//.test(page) ? 0.1 : 1,
          },
        },
      },
    },
    outline: [2, 3],
    nav: [
      { text: "Guide", link: "/guide/start" },
      {
        text: "Packages",
        items: packageGuides.map(({ text, items }) => ({ text, link: items[0]?.link ?? "/guide/" })),
      },
      { text: "Examples", link: "/examples/" },
      {
        text: "Coming from",
        items: comingFrom,
      },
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
    sidebar: { "/guide/": guideSidebar, "/examples/": guideSidebar, "/contributing/": guideSidebar, ...apiSidebars },
  },
});
