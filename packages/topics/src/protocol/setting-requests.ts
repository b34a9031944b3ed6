import { between, bool, converted, int16, int32, int8, list, optionalList, optionalText, type Codec } from "./codec.ts";
import { record, since, text } from "./codec.ts";

export interface DescribeConfigsRequest {
  readonly resources: readonly {
    readonly kind: number;
    readonly name: string;
    /** null: all settings. */
    readonly names: readonly string[] | null;
  }[];
  readonly includesSynonyms: boolean;
  readonly includesDocumentation: boolean;
}

export const describeConfigsRequest: Codec<DescribeConfigsRequest> = record<DescribeConfigsRequest>({
  resources: list(record({ kind: int8, name: text, names: optionalList(text) })),
  includesSynonyms: since(1, bool, false),
  includesDocumentation: since(3, bool, false),
});

export interface DescribedSetting {
  readonly name: string;
  readonly value: string | null;
  readonly isReadOnly: boolean;
  readonly isDefault: boolean;
  /** 1: set for the topic, 5: the default. */
  readonly source: number;
  readonly isSensitive: boolean;
  readonly synonyms: readonly { readonly name: string; readonly value: string | null; readonly source: number }[];
  readonly kind: number;
  readonly documentation: string | null;
}

export interface DescribeConfigsAnswer {
  readonly throttleMs: number;
  readonly resources: readonly {
    readonly error: number;
    readonly message: string | null;
    readonly kind: number;
    readonly name: string;
    readonly settings: readonly DescribedSetting[];
  }[];
}

export const describeConfigsAnswer: Codec<DescribeConfigsAnswer> = record<DescribeConfigsAnswer>({
  throttleMs: int32,
  resources: list(
    record({
      error: int16,
      message: optionalText,
      kind: int8,
      name: text,
      settings: list(
        record<DescribedSetting>({
          name: text,
          value: optionalText,
          isReadOnly: bool,
          isDefault: between([0, 0], bool, false),
          source: since(1, int8, -1),
          isSensitive: bool,
          synonyms: since(1, list(record({ name: text, value: optionalText, source: int8 })), []),
          kind: since(3, int8, 0),
          documentation: since(3, optionalText, null),
        }),
      ),
    }),
  ),
});

interface ChangedSetting {
  readonly name: string;
  /** 0: set, 1: back to the default, 2 and 3: add to or remove from a list. */
  readonly operation: number;
  readonly value: string | null;
}

export interface AlterConfigsRequest {
  readonly resources: readonly {
    readonly kind: number;
    readonly name: string;
    readonly settings: readonly ChangedSetting[];
  }[];
  readonly isDryRun: boolean;
}

export const alterConfigsRequest: Codec<AlterConfigsRequest> = record<AlterConfigsRequest>({
  resources: list(
    record({
      kind: int8,
      name: text,
      settings: list(record<ChangedSetting>({ name: text, operation: int8, value: optionalText })),
    }),
  ),
  isDryRun: bool,
});

export interface AlterConfigsAnswer {
  readonly throttleMs: number;
  readonly resources: readonly {
    readonly error: number;
    readonly message: string | null;
    readonly kind: number;
    readonly name: string;
  }[];
}

export const alterConfigsAnswer: Codec<AlterConfigsAnswer> = record<AlterConfigsAnswer>({
  throttleMs: int32,
  resources: list(record({ error: int16, message: optionalText, kind: int8, name: text })),
});

/** AlterConfigs, which replaces all settings of a resource. Its settings have no operation: each one is set. */
export const replaceConfigsRequest: Codec<AlterConfigsRequest> = record<AlterConfigsRequest>({
  resources: list(
    record({
      kind: int8,
      name: text,
      settings: list(
        converted(record({ name: text, value: optionalText }), {
          from: (setting): ChangedSetting => ({ ...setting, operation: 0 }),
          to: (setting) => setting,
        }),
      ),
    }),
  ),
  isDryRun: bool,
});
