// SPDX-License-Identifier: Apache-2.0
// Describes the functions of dates, times and durations.
#include "query/lang/cypher/help/entries.h"

namespace braid::cypher {
namespace {

constexpr HelpNote kMomentInputNote = {
    "input",
    "An ISO 8601 string, a map of components, or another temporal value. Without it, or with a map "
    "that has only `timezone`, the result is that of the statement's start."};
constexpr HelpNote kParsePatternNote = {
    "pattern",
    "The layout of the string, in the letters of Java's `DateTimeFormatter`. Without it, the "
    "string must follow ISO 8601."};
constexpr HelpNote kClockZoneNote = {
    "timezone", "The name or offset of a time zone, or a map with only the key `timezone`."};
constexpr HelpNote kTruncationUnitNote = {
    "unit", "The smallest unit to keep, such as `'month'` for a date or `'hour'` for a time."};
constexpr HelpNote kTruncatedNote = {"value",
                                     "Without it, the start of the statement is truncated."};
constexpr HelpNote kOverridesNote = {"components",
                                     "Components to set in the result after the truncation."};

constexpr HelpEntry kTemporalFunctionEntries[] = {
    {"date(input?, pattern?)",
     "Builds a date from a string, from another temporal value, or from a map such as `{year: "
     "2024, month: 5, day: 17}`. Without arguments, it returns the current one in UTC.",
     {kMomentInputNote, kParsePatternNote}},
    {"date.statement date.transaction(timezone = 'UTC')",
     "Returns the date at which the statement began. All calls in a statement see the same "
     "instant.",
     {kClockZoneNote}},
    {"date.realtime(timezone = 'UTC')",
     "Reads the date from the clock at each call.",
     {kClockZoneNote}},
    {"date.truncate(unit, value?, components = {})",
     "Rounds a temporal value down to the start of a unit, and returns it as a date.",
     {kTruncationUnitNote, kTruncatedNote, kOverridesNote}},
    {"localtime local_time(input?, pattern?)",
     "Builds a time of day without a zone from a string, from another temporal value, or from a "
     "map such as `{hour: 9, minute: 30}`. Without arguments, it returns the current one in UTC.",
     {kMomentInputNote, kParsePatternNote}},
    {"localtime.statement localtime.transaction(timezone = 'UTC')",
     "Returns the time of day, without a zone, at which the statement began. All calls in a "
     "statement see the same instant.",
     {kClockZoneNote}},
    {"localtime.realtime(timezone = 'UTC')",
     "Reads the time of day, without a zone, from the clock at each call.",
     {kClockZoneNote}},
    {"localtime.truncate(unit, value?, components = {})",
     "Rounds a temporal value down to the start of a unit, and returns it as a time of day without "
     "a zone.",
     {kTruncationUnitNote, kTruncatedNote, kOverridesNote}},
    {"time zoned_time(input?, pattern?)",
     "Builds a time of day with an offset from UTC from a string, from another temporal value, or "
     "from a map such as `{hour: 9, timezone: '+02:00'}`. Without arguments, it returns the "
     "current one in UTC.",
     {kMomentInputNote, kParsePatternNote}},
    {"time.statement time.transaction(timezone = 'UTC')",
     "Returns the time of day, with its offset from UTC, at which the statement began. All calls "
     "in a statement see the same instant.",
     {kClockZoneNote}},
    {"time.realtime(timezone = 'UTC')",
     "Reads the time of day, with its offset from UTC, from the clock at each call.",
     {kClockZoneNote}},
    {"time.truncate(unit, value?, components = {})",
     "Rounds a temporal value down to the start of a unit, and returns it as a time of day with an "
     "offset from UTC.",
     {kTruncationUnitNote, kTruncatedNote, kOverridesNote}},
    {"localdatetime local_datetime(input?, pattern?)",
     "Builds a date and time without a zone from a string, from another temporal value, or from a "
     "map such as `{year: 2024, month: 5, day: 17, hour: 9}`. Without arguments, it returns the "
     "current one in UTC.",
     {kMomentInputNote, kParsePatternNote}},
    {"localdatetime.statement localdatetime.transaction(timezone = 'UTC')",
     "Returns the date and time, without a zone, at which the statement began. All calls in a "
     "statement see the same instant.",
     {kClockZoneNote}},
    {"localdatetime.realtime(timezone = 'UTC')",
     "Reads the date and time, without a zone, from the clock at each call.",
     {kClockZoneNote}},
    {"localdatetime.truncate(unit, value?, components = {})",
     "Rounds a temporal value down to the start of a unit, and returns it as a date and time "
     "without a zone.",
     {kTruncationUnitNote, kTruncatedNote, kOverridesNote}},
    {"datetime zoned_datetime(input?, pattern?)",
     "Builds a date and time with a time zone from a string, from another temporal value, or from "
     "a map such as `{epochSeconds: 0, timezone: 'Europe/Oslo'}`. Without arguments, it returns "
     "the current one in UTC.",
     {kMomentInputNote, kParsePatternNote}},
    {"datetime.statement datetime.transaction(timezone = 'UTC')",
     "Returns the date and time, with its time zone, at which the statement began. All calls in a "
     "statement see the same instant.",
     {kClockZoneNote}},
    {"datetime.realtime(timezone = 'UTC')",
     "Reads the date and time, with its time zone, from the clock at each call.",
     {kClockZoneNote}},
    {"datetime.truncate(unit, value?, components = {})",
     "Rounds a temporal value down to the start of a unit, and returns it as a date and time with "
     "a time zone.",
     {kTruncationUnitNote, kTruncatedNote, kOverridesNote}},
    {"datetime.fromEpoch(seconds, nanoseconds)",
     "Returns the date and time in UTC that lies this many seconds and nanoseconds after "
     "1970-01-01T00:00Z."},
    {"datetime.fromEpochMillis(milliseconds)",
     "Returns the date and time in UTC that lies this many milliseconds after 1970-01-01T00:00Z."},
    {"timestamp()", "Returns the start of the statement in milliseconds since 1970-01-01T00:00Z."},
    {"duration(input, pattern?)",
     "Builds a duration from a string such as `'P1DT2H'`, or from a map of units such as `{days: "
     "1, hours: 2}`.",
     {kParsePatternNote}},
    {"duration.between duration_between(from, to)",
     "Returns the time from one temporal value to another in months, days and seconds. It is "
     "negative if `to` is earlier."},
    {"duration.inMonths(from, to)",
     "Returns the time from one temporal value to another as a duration of whole months."},
    {"duration.inDays(from, to)",
     "Returns the time from one temporal value to another as a duration of whole days."},
    {"duration.inSeconds(from, to)",
     "Returns the time from one temporal value to another as a duration of seconds, without months "
     "or days."},
    {"format(value, pattern?)",
     "Writes a temporal value or a duration as a string.",
     {{"pattern",
       "The layout, in the letters of Java's `DateTimeFormatter`. Without it, the result is that "
       "of `toString`."}}},
};

}  // namespace

HelpEntries temporal_function_entries() { return kTemporalFunctionEntries; }

}  // namespace braid::cypher
