import type { DefaultTheme } from "vitepress";
import { packageTopics } from "../../scripts/docs/reference/topics.ts";

const overview: DefaultTheme.SidebarItem = {
  text: "API reference",
  items: [
    { text: "Overview", link: "/api/" },
    ...packageTopics.map(({ name }) => ({ text: `@tutti/${name}`, link: `/api/${name}/` })),
    { text: "Error codes", link: "/api/errors" },
  ],
};

/** One sidebar for each package: its pages by task, and then the other packages. */
export const apiSidebars: DefaultTheme.SidebarMulti = {
  ...Object.fromEntries(
    packageTopics.map(({ name, groups }) => [
      `/api/${name}/`,
      [
        { text: `@tutti/${name}`, link: `/api/${name}/` },
        ...groups.map(({ title, topics }) => ({
          text: title,
          collapsed: false,
          items: topics.map((topic) => ({ text: topic.title, link: `/api/${name}/${topic.page}` })),
        })),
        { ...overview, items: overview.items?.filter(({ link }) => link !== `/api/${name}/`) ?? [] },
      ],
    ]),
  ),
  "/api/": [overview],
};
