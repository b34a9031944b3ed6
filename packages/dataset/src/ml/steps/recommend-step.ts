export interface RecommendArgs {
  readonly items: readonly (string | number)[];
  readonly itemFactors: readonly (readonly number[])[];
  readonly count: number;
}

export interface Ranked {
  readonly item: string | number;
  readonly prediction: number;
  /** From 1, for the best item. */
  readonly rank: number;
}

/** Returns the best items for the factors of a user, without the items at the indexes of the second input. */
export function recommendStep({ items, itemFactors, count }: RecommendArgs): (inputs: readonly unknown[]) => Ranked[] {
  return (inputs) => {
    const own = inputs[0] as readonly number[];
    const known = new Set(inputs[1] as readonly number[] | null);
    let best: { readonly index: number; readonly prediction: number }[] = [];
    let least = -Infinity;
    const cut = (): void => {
      best = best.sort((a, b) => b.prediction - a.prediction).slice(0, count);
      least = best.at(-1)?.prediction ?? Infinity;
    };
    for (let index = 0; index < items.length; index += 1) {
      const factors = itemFactors[index] as readonly number[];
      let prediction = 0;
      for (let i = 0; i < own.length; i += 1) prediction += (own[i] as number) * (factors[i] as number);
      if (prediction <= least || known.has(index)) continue;
      best.push({ index, prediction });
      if (best.length > 2 * count) cut();
    }
    cut();
    return best.map(({ index, prediction }, at) => ({
      item: items[index] as string | number,
      prediction,
      rank: at + 1,
    }));
  };
}
