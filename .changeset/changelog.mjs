// Writes each changeset as a section of the changelog. The default adds commit hashes, and a line for each changeset of a dependency.
export default {
  // e2e/installed/exceptions.ts refers to the name.
  getReleaseLine: ({ id, summary }) => `<!-- changeset ${id} -->\n\n${summary}\n\n`,
  // All packages have the same version.
  getDependencyReleaseLine: () => "",
};
