/** The settings of a store, and the facts that its responses have shown. */
export type KnownStore<Settings> = Settings & {
  /** See `Exchange`. */
  readonly publicBuckets: Set<string>;
  /** See `ObjectService.conditionsAt`. */
  readonly conditions: Map<string, boolean>;
};

/** The stores of one service, by profile or account. */
export interface KnownStores<Settings> {
  get(id: string): Promise<KnownStore<Settings>>;
  /** Makes the next `get` read the settings and credentials again. */
  forget(id: string): void;
}

/** Keeps the settings of each store until a proxy variable changes, or one whose name matches `variables`. */
export function createKnownStores<Settings>(
  variables: RegExp,
  find: (id: string) => Promise<Settings>,
): KnownStores<Settings> {
  const stores = new Map<string, { readonly environment: string; readonly store: Promise<KnownStore<Settings>> }>();
  return {
    get(id) {
      const environment = JSON.stringify(
        Object.entries(process.env).filter(([name]) => variables.test(name) || /^(HTTPS|NO)_PROXY$/i.test(name)),
      );
      const known = stores.get(id);
      if (known?.environment === environment) return known.store;
      const store = find(id).then((settings) => ({
        ...settings,
        publicBuckets: new Set<string>(),
        conditions: new Map<string, boolean>(),
      }));
      stores.set(id, { environment, store });
      store.catch(() => {
        if (stores.get(id)?.store === store) stores.delete(id);
      });
      return store;
    },
    forget: (id) => void stores.delete(id),
  };
}
