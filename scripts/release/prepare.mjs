// npm runs this script after cloning the repository from a git URL, and then packs `dist`. In a checkout, pnpm installs
// the packages and nothing is built. npm calls the script twice; the build is short enough to run both times.
if (!process.env.npm_config_user_agent?.startsWith("pnpm/")) await import("./build.mjs");
