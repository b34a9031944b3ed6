// Writes each changeset as a section of the changelog. The default adds commit hashes, and a line for each changeset of a dependency.
export default {
  getReleaseLine: ({ summary }) => `${summary}\n\n`,
  // All packages have the same version.
  getDependencyReleaseLine: () => "",
};
