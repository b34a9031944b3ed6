/** Stands for a module of the user. */
export const square = (x: number): number => x * x;

/** A task that returns the name of the class of its arguments. */
export function classOfArgs({ args }: { readonly args: unknown }): { slices: string[][]; rowCount: number } {
  return { slices: [[(args as object).constructor.name]], rowCount: 1 };
}
