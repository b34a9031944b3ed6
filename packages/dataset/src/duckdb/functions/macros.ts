import { guardText } from "../../base/guard-text.ts";
import { failedFunction, sqlError } from "../../plan/functions/sql-type.ts";

/** SQL macros for functions of Spark that the engine lacks. Their names begin with `tutti_`. */
export const macros: readonly string[] = [
  // Milliseconds since 1970, or 0 for none.
  `create macro tutti_deadline() as coalesce(getvariable('tutti_deadline'), 0)::DOUBLE`,
  // For numbers from ten million on or below a thousandth. Below one, the engine's text has an exponent, or three zeros
  // after the point. Repeats its arguments as little as it can, because the engine copies their expressions.
  `create macro tutti_scientific(shortest, x) as
     case when x < 0 then '-' else '' end
     || regexp_replace(regexp_replace(
          rtrim(ltrim(replace(split_part(ltrim(shortest, '-'), 'e', 1), '.', ''), '0'), '0'), '^(.)', '\\1.'), '[.]$', '.0')
     || 'E' || case
       when contains(shortest, 'e') then split_part(shortest, 'e', 2)::INTEGER
       when abs(x) < 1 then -4
       else length(split_part(ltrim(shortest, '-'), '.', 1)) - 1 end::VARCHAR`,
  // Formats a floating-point number as Java does, from the engine's shortest text: 1.0E7 from ten million on, 1.0E-4
  // below a thousandth.
  `create macro tutti_number_text(shortest, x) as case
     when shortest is null then null
     when isnan(x) then 'NaN'
     when isinf(x) then case when x > 0 then 'Infinity' else '-Infinity' end
     when x = 0 or (abs(x) >= 1e-3 and abs(x) < 1e7) then case when contains(shortest, 'e') then x::DECIMAL(38,17)::VARCHAR else shortest end
     else tutti_scientific(shortest, x) end`,
  // Writes a number without its exponent, with which the engine's cast to a decimal loses digits. No decimal needs more
  // than 40 zeros.
  `create macro tutti_plain_number(number) as case when contains(lower(number), 'e') then list_transform(
     list_transform([regexp_extract(number, '^([+-]?)([0-9]*)[.]?([0-9]*)[eE](.*)', ['sign', 'whole', 'fraction', 'exponent'])], lambda m: {
       'sign': m['sign'],
       'digits': repeat('0', 40) || m['whole'] || m['fraction'] || repeat('0', 40),
       'point': greatest(0, least(1e9, 40 + length(m['whole']) + m['exponent']::DOUBLE))::INTEGER }),
     lambda n: n['sign'] || '0' || left(n['digits'], n['point']) || '.' || substr(n['digits'], n['point'] + 1))[1] else number end`,
  `create macro tutti_is_utc() as current_setting('TimeZone') in ('UTC', 'Etc/UTC')`,
  // Microseconds that clocks of an offset such as +01:00 or GMT+1 are ahead of UTC. NULL: the zone has a name.
  `create macro tutti_offset(zone) as case
     when upper(zone) in ('Z', 'UTC', 'GMT', 'UT') then 0::BIGINT
     when regexp_full_match(zone, '(?i)(utc|gmt|ut)?[+-]([0-9]{1,2}(:[0-9]{2}){0,2}|[0-9]{4}|[0-9]{6})') then
       case when contains(zone, '-') then -1000000 else 1000000 end
       * (regexp_extract(zone, '[+-]([0-9]{1,2})', 1)::BIGINT * 3600
         + coalesce(try_cast(regexp_extract(zone, '[+-][0-9]{1,2}:?([0-9]{2})', 1) as BIGINT), 0) * 60
         + coalesce(try_cast(regexp_extract(zone, '[+-][0-9]{1,2}:?[0-9]{2}:?([0-9]{2})', 1) as BIGINT), 0)) end`,
  `create macro tutti_offset_text(minutes, mark) as
     case when minutes < 0 then '-' else '+' end || lpad((abs(minutes) // 60)::VARCHAR, 2, '0') || mark || lpad((abs(minutes) % 60)::VARCHAR, 2, '0')`,
  // The offset of a named zone a day before an instant.
  `create macro tutti_day_before(instant, zone) as
     invoke(lambda micros: epoch_us(make_timestamptz(micros) at time zone zone) - micros, epoch_us(instant) - 86400000000)`,
  // The instant at which clocks of a named zone show this. They show an hour twice when they go back: the first counts,
  // as in Java. The engine would take the second.
  `create macro tutti_named_instant(clock, zone) as invoke(lambda c: invoke(
     lambda early: case when early at time zone zone = c then early else c at time zone zone end,
     make_timestamptz(epoch_us(c) - tutti_day_before(c at time zone zone, zone))), clock)`,
  `create macro tutti_instant(clock, zone) as invoke(lambda k: coalesce(
     make_timestamptz(epoch_us(k) - tutti_offset(zone)), case when tutti_offset(zone) is null then tutti_named_instant(k, zone) end), clock)`,
  // The instant at which clocks of the session's zone show this. A cast would ask for the zone's rules even in UTC.
  `create macro tutti_here(clock) as case
     when tutti_is_utc() then make_timestamptz(epoch_us(clock)) else tutti_named_instant(clock, current_setting('TimeZone')) end`,
  // Returns the local time of a zone at an instant.
  `create macro tutti_clock(instant, zone) as case
     when tutti_offset(zone) is not null then make_timestamp(epoch_us(instant) + tutti_offset(zone))
     else instant at time zone zone end`,
  // Hours and shorter units are cut off the instant, so that an hour that clocks show twice stays two.
  `create macro tutti_trunc(unit, instant) as case
     when tutti_is_utc() then make_timestamptz(epoch_us(date_trunc(unit, make_timestamp(epoch_us(instant)))))
     when unit in ('hour', 'minute', 'second', 'millisecond', 'microsecond')
       then make_timestamptz(epoch_us(instant) - epoch_us(instant::TIMESTAMP) + epoch_us(date_trunc(unit, instant::TIMESTAMP)))
     else tutti_here(date_trunc(unit, instant::TIMESTAMP)) end`,
  `create macro tutti_unit(name) as case lower(name)
     when 'yyyy' then 'year' when 'yy' then 'year' when 'mm' then 'month' when 'mon' then 'month' when 'dd' then 'day'
     when 'year' then 'year' when 'quarter' then 'quarter' when 'month' then 'month' when 'week' then 'week' when 'day' then 'day'
     when 'hour' then 'hour' when 'minute' then 'minute' when 'second' then 'second'
     when 'millisecond' then 'millisecond' when 'microsecond' then 'microsecond' end`,
  `create macro tutti_floor_div(a, b) as a // b - (a % b < 0)::INTEGER`,
  // Scales the sides if their squares could overflow or vanish.
  `create macro tutti_hypot(a, b) as case
     when a is null or b is null then null
     when isinf(a) or isinf(b) then 'inf'::DOUBLE
     when abs(a) + abs(b) > 1e150 then 1e160 * system.main.sqrt((a / 1e160) ** 2 + (b / 1e160) ** 2)
     when abs(a) + abs(b) < 1e-150 then system.main.sqrt((a * 1e200) ** 2 + (b * 1e200) ** 2) / 1e200
     else system.main.sqrt(a * a + b * b) end`,
  // Each string gets the mark in front, and the first mark is cut off.
  `create macro tutti_join(l, mark) as
     substr(coalesce(array_to_string(list_transform(l, lambda j: mark || j), ''), ''), length(mark) + 1)`,
  `create macro tutti_substring_index(value, mark, n) as case
     when mark = '' or n = 0 then ''
     when n > 0 then tutti_join(list_slice(string_split(value, mark), 1, n), mark)
     else tutti_join(list_slice(string_split(value, mark), greatest(1, len(string_split(value, mark)) + n + 1), len(string_split(value, mark))), mark) end`,
  `create macro tutti_soundex_code(c) as case
     when c in ('B', 'F', 'P', 'V') then '1' when c in ('C', 'G', 'J', 'K', 'Q', 'S', 'X', 'Z') then '2'
     when c in ('D', 'T') then '3' when c = 'L' then '4' when c in ('M', 'N') then '5' when c = 'R' then '6'
     when c in ('H', 'W') then '-' else '0' end`,
  // Letters of one code in a row count once, also across H and W; vowels and other characters part them.
  `create macro tutti_soundex(value) as case
     when not regexp_matches(upper(left(value, 1)), '[A-Z]') then value
     else left(upper(left(value, 1))
       || replace(substr(regexp_replace(regexp_replace(regexp_replace(regexp_replace(regexp_replace(regexp_replace(
            array_to_string(list_transform(string_split(regexp_replace(upper(value), '[^A-Z]', 'A', 'g'), ''), lambda c: case when c in ('H', 'W') then '' else tutti_soundex_code(c) end), ''),
            '1+', '1', 'g'), '2+', '2', 'g'), '3+', '3', 'g'), '4+', '4', 'g'), '5+', '5', 'g'), '6+', '6', 'g'),
            case when upper(left(value, 1)) in ('H', 'W') then 1 else 2 end), '0', '')
       || '000', 4) end`,
  // Removes duplicates and keeps the first of them. NULLs are equal.
  `create macro tutti_distinct(l) as list_filter(l, lambda e, i:
     case when e is null then len(list_filter(list_slice(l, 1, i - 1), lambda o: o is null)) = 0 else list_position(l, e) = i end)`,
  `create macro tutti_holds(l, e) as case when e is null then len(list_filter(l, lambda o: o is null)) > 0 else list_contains(l, e) end`,
  // Three-valued logic: NULL if the answer depends on a NULL.
  `create macro tutti_any(l) as case when l is null then null when list_contains(l, true) then true
     when len(list_filter(l, lambda e: e is null)) > 0 then null else false end`,
  `create macro tutti_all(l) as case when l is null then null when list_contains(l, false) then false
     when len(list_filter(l, lambda e: e is null)) > 0 then null else true end`,
  // The start counts from 1, or from -1 backwards.
  `create macro tutti_slice(l, start, n) as case
     when start = 0 then ${sqlError("invalid-value", "slice: start must be positive (from the start) or negative (from the end), got 0", failedFunction("slice"))}
     when n < 0 then error('${guardText("invalid-value", "slice: length must be non-negative, got ", [failedFunction("slice")])}' || n)
     when n = 0 or start > len(l) or len(l) + start < 0 then list_slice(l, 1, 0)
     when start > 0 then list_slice(l, start, start + n - 1)
     else list_slice(l, len(l) + start + 1, len(l) + start + n) end`,
  `create macro tutti_array_insert(l, place, value) as case
     when place = 0 then error('tutti:invalid-value:arrayInsert: the position must be positive (from the start) or negative (from the end), got 0')
     when l is null or place is null then null
     when place > 0 then list_concat(list_concat(list_resize(l, least(len(l), place - 1)), list_resize([], greatest(0, place - 1 - len(l)))), list_concat([value], list_slice(l, place, len(l))))
     when -place <= len(l) + 1 then list_concat(list_concat(list_slice(l, 1, len(l) + place + 1), [value]), list_slice(l, len(l) + place + 2, len(l)))
     else list_concat(list_concat([value], list_resize([], (-place - len(l) - 1)::INTEGER)), l) end`,
  `create macro tutti_text_map(value, pairs, mark) as case
     when pairs = '' or mark = '' then error('tutti:invalid-value:strToMap: the delimiters must not be empty') else map(
     list_transform(regexp_split_to_array(value, pairs), lambda p: regexp_split_to_array(p, mark)[1]),
     list_transform(regexp_split_to_array(value, pairs), lambda p: case when regexp_matches(p, mark) then substr(p, length(regexp_split_to_array(p, mark)[1]) + length(regexp_extract(p, mark, 0)) + 1) end)) end`,
  // Whole months if both are the same day or the last day of their month. Otherwise a day is 1/31 of a month.
  `create macro tutti_months_between(a, b) as (
     (year(a) - year(b)) * 12 + month(a) - month(b)
     + case when day(a) = day(b) or (a::DATE = last_day(a) and b::DATE = last_day(b)) then 0
         else (day(a) - day(b) + ((hour(a) - hour(b)) * 3600 + (minute(a) - minute(b)) * 60 + second(a) - second(b)) / 86400.0) / 31.0 end)`,
  `create macro tutti_weekday(name) as case lower(name)
     when 'su' then 0 when 'sun' then 0 when 'sunday' then 0 when 'mo' then 1 when 'mon' then 1 when 'monday' then 1
     when 'tu' then 2 when 'tue' then 2 when 'tuesday' then 2 when 'we' then 3 when 'wed' then 3 when 'wednesday' then 3
     when 'th' then 4 when 'thu' then 4 when 'thursday' then 4 when 'fr' then 5 when 'fri' then 5 when 'friday' then 5
     when 'sa' then 6 when 'sat' then 6 when 'saturday' then 6
     else error('tutti:invalid-value:nextDay: the day of the week must be a name such as Mon or Monday, got ' || name) end`,
  `create macro tutti_next_day(d, name) as
     (d + (1 + (tutti_weekday(name) - dayofweek(d) - 1 + 7) % 7)::INTEGER)::DATE`,
];
