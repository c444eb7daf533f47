// SPDX-License-Identifier: Apache-2.0
// Describes the functions apoc.*. Another name of a core function stands with that function.
#include "query/lang/cypher/help/entries.h"

namespace braid::cypher {
namespace {

constexpr HelpNote kEpochUnitNote = {"unit", "`'ms'`, `'s'`, `'m'`, `'h'` or `'d'`."};
constexpr HelpNote kSimplePatternNote = {
    "pattern", "The layout, in the letters of Java's `SimpleDateFormat`."};
constexpr HelpNote kRemovalOptionsNote = {
    "config",
    "With the key `recursive` set to true, nested maps lose the keys too, and nested maps and "
    "lists that end up empty are dropped."};
constexpr HelpNote kMissingKeyNote = {
    "fail", "Whether a missing key without a default is an error. Otherwise it gives null."};
constexpr HelpNote kKeyDefaultsNote = {"defaults",
                                       "The values for missing keys, in the order of `keys`."};
constexpr HelpNote kJsonPathNote = {
    "path", "A JSON path of names, positions, `*` and `..` that selects a part of the document."};
constexpr HelpNote kJsonOptionsNote = {
    "options",
    "Any of `'ALWAYS_RETURN_LIST'`, `'DEFAULT_PATH_LEAF_TO_NULL'` and `'SUPPRESS_EXCEPTIONS'`. "
    "Null stands for the last two."};
constexpr HelpNote kDegreeTypeNote = {
    "type",
    "A string literal with one relationship type, which `<` or `>` may give a direction. The empty "
    "string stands for all types."};
constexpr HelpNote kColumnParametersNote = {
    "params", "Each entry is a parameter and a variable of the statement."};

constexpr HelpEntry kApocFunctionEntries[] = {
    {"apoc.version()",
     "Returns the version of Neo4j that Braid reports to clients, not the version of Braid."},
    {"apoc.any.properties(element, keys = null)",
     "Returns the properties of a node, relationship or map as a map, or only those that `keys` "
     "lists."},
    {"apoc.any.property(element, key)",
     "Returns one property of a node, relationship or map, or null if it is missing."},
    {"apoc.node.degree(node :: NODE, type = '' :: STRING) :: INTEGER",
     "Counts the relationships that begin or end at a node.",
     {kDegreeTypeNote}},
    {"apoc.node.degree.in(node :: NODE, type = '' :: STRING) :: INTEGER",
     "Counts the relationships that point to a node.",
     {{"type",
       "A string literal with one relationship type. The empty string stands for all types."}}},
    {"apoc.node.degree.out(node :: NODE, type = '' :: STRING) :: INTEGER",
     "Counts the relationships that leave a node.",
     {{"type",
       "A string literal with one relationship type. The empty string stands for all types."}}},
    {"apoc.meta.cypher.type(value)",
     "Returns APOC's name for the type of a value, such as `INTEGER` or `LIST OF STRING`."},
    {"apoc.meta.cypher.isType(value, type)",
     "Tests whether `apoc.meta.cypher.type` gives this name for a value, in any letter case."},
    {"apoc.meta.cypher.types(map)",
     "Replaces each value of a map, node or relationship by APOC's name for its type."},
    {"apoc.util.validatePredicate(condition, message, values)",
     "Fails the statement with a message if the condition is true. Otherwise, also for a null "
     "condition, it returns true.",
     {{"values", "They replace `%s` and `%d` in the message, in order."}}},
    {"apoc.cypher.runFirstColumnSingle",
     "Runs a read-only statement that is given as a string, and returns the first value of its "
     "first row, or null if there is no row.",
     {kColumnParametersNote}},
    {"apoc.cypher.runFirstColumnMany",
     "Runs a read-only statement that is given as a string, and returns its first column as a "
     "list.",
     {kColumnParametersNote}},
    {"apoc.cypher.runFirstColumn",
     "Runs a read-only statement that is given as a string, and returns its first column as a "
     "list, or only the first value.",
     {kColumnParametersNote, {"expectMultipleValues", "Whether the result is the list.", "true"}}},
    {"apoc.convert.toJson(value)", "Writes a value as JSON text, with the keys of maps sorted."},
    {"apoc.convert.fromJsonMap(json, path = '', options = null)",
     "Parses JSON text that holds an object, and returns it as a map. It also accepts single "
     "quotes, names without quotes, comments and NaN.",
     {kJsonPathNote, kJsonOptionsNote}},
    {"apoc.convert.fromJsonList(json, path = '', options = null)",
     "Parses JSON text that holds an array, and returns it as a list. It also accepts single "
     "quotes, names without quotes, comments and NaN.",
     {kJsonPathNote, kJsonOptionsNote}},
    // Lists
    {"apoc.coll.avg(numbers)",
     "Computes the arithmetic mean of a list of numbers, or null for an empty list."},
    {"apoc.coll.sum(numbers)", "Adds up a list of numbers as floats. An empty list gives null."},
    {"apoc.coll.sumLongs(numbers)",
     "Drops the fraction of each number in a list, and adds up the integers."},
    {"apoc.coll.min(list)",
     "Returns the element that `ORDER BY` would put first, and skips nulls."},
    {"apoc.coll.max(list)", "Returns the element that `ORDER BY` would put last, and skips nulls."},
    {"apoc.coll.contains(list, value)",
     "Tests whether a value occurs in a list. Unlike `IN`, it never returns null."},
    {"apoc.coll.containsAll(list, values)",
     "Tests whether each of the values occurs in a list. It is false if `list` is empty."},
    {"apoc.coll.containsDuplicates(list)",
     "Tests whether some value occurs more than once in a list."},
    {"apoc.coll.duplicates(list)",
     "Lists, once each, the values that occur more than once in a list."},
    {"apoc.coll.duplicatesWithCount(list) :: LIST<MAP>",
     "Lists a map with the keys `item` and `count` for each value that occurs more than once in a "
     "list."},
    {"apoc.coll.frequencies(list) :: LIST<MAP>",
     "Lists a map with the keys `item` and `count` for each distinct value of a list."},
    {"apoc.coll.occurrences(list, value)", "Counts how often a value occurs in a list."},
    {"apoc.coll.indexOf(list, value)",
     "Returns the first position of a value in a list, counted from 0. It is -1 if the value does "
     "not occur or an argument is null."},
    {"apoc.coll.isEqualCollection(first, second)",
     "Tests whether two lists have the same values equally often, in any order."},
    {"apoc.coll.toSet(list)",
     "Removes repeated elements from a list, and keeps the first of each."},
    {"apoc.coll.union(first, second)",
     "Lists the distinct values of two lists, in the order of their first occurrence. If one list "
     "is null, it returns the other unchanged."},
    {"apoc.coll.unionAll(first, second)",
     "Appends the second list to the first, and keeps repeated values. If one list is null, it "
     "returns the other."},
    {"apoc.coll.intersection(first, second)",
     "Lists the distinct values that occur in both lists."},
    {"apoc.coll.disjunction(first, second)",
     "Lists the distinct values that occur in only one of two lists. If one list is null, it "
     "returns the other unchanged."},
    {"apoc.coll.subtract(first, second)",
     "Lists the distinct values of the first list that the second lacks."},
    {"apoc.coll.removeAll(list, values)",
     "Removes every occurrence of the values from a list. Other repeated elements stay."},
    {"apoc.coll.flatten(list, recursive = false)",
     "Replaces the lists inside a list by their elements: one level deep, or at all levels if "
     "`recursive` is true."},
    {"apoc.coll.insert(list, index, value)",
     "Returns a list with a value inserted before the position `index`. An invalid position or a "
     "null value leaves the list unchanged."},
    {"apoc.coll.insertAll(list, index, values)",
     "Returns a list with the elements of another inserted before the position `index`. An invalid "
     "position leaves the list unchanged."},
    {"apoc.coll.set(list, index, value)",
     "Returns a list in which a value replaces the element at the position `index`. An invalid "
     "position or a null value leaves the list unchanged."},
    {"apoc.coll.remove(list, index, length = 1)",
     "Returns a list without the `length` elements that begin at the position `index`. An invalid "
     "position leaves the list unchanged."},
    {"apoc.coll.sort(list)", "Sorts a list in the ascending order of `ORDER BY`."},
    {"apoc.coll.sortMaps(maps, key) :: LIST<MAP>",
     "Sorts a list of maps by the value of one key, in descending order.",
     {{"key", "With `^` before the key, the order is ascending."}}},
    {"apoc.coll.pairs(list)",
     "Pairs each element of a list with the next one, and the last element with null. A list of "
     "one element gives no pair."},
    {"apoc.coll.pairsMin(list)",
     "Pairs each element of a list, except the last, with the next one."},
    {"apoc.coll.zip(first, second)",
     "Pairs each element of the first list with the element at the same position of the second, or "
     "with null beyond its end. An empty second list gives no pairs."},
    {"apoc.coll.partition(list, size)",
     "Cuts a list into consecutive lists of `size` elements, of which the last may be shorter."},
    // Maps
    {"apoc.map.get(map, key, fallback = null, fail = true)",
     "Returns the value of a key in a map, or `fallback` if the key is missing.",
     {{"fail", "Whether a missing key is an error if `fallback` is null."}}},
    {"apoc.map.mget(map, keys, defaults = [], fail = true)",
     "Lists the values of several keys of a map, in the order of the keys.",
     {kKeyDefaultsNote, kMissingKeyNote}},
    {"apoc.map.submap(map, keys, defaults = [], fail = true)",
     "Returns a map with only the given keys.",
     {kKeyDefaultsNote, kMissingKeyNote}},
    {"apoc.map.values(map, keys = [], addNulls = false)",
     "Lists the values of the given keys of a map, in the order of the keys. A missing key is "
     "skipped, or gives null if `addNulls` is true."},
    {"apoc.map.clean(map, keys, values)",
     "Returns a map without the entries that are null, have one of the keys, or have one of the "
     "values."},
    {"apoc.map.removeKey(map, key, config = {})",
     "Returns a map without one key.",
     {kRemovalOptionsNote}},
    {"apoc.map.removeKeys(map, keys, config = {})",
     "Returns a map without the listed keys.",
     {kRemovalOptionsNote}},
    {"apoc.map.fromPairs(pairs)", "Builds a map from a list of `[key, value]` lists."},
    {"apoc.map.fromLists(keys, values)",
     "Builds a map from a list of keys and an equally long list of values."},
    {"apoc.map.fromValues(keysAndValues)",
     "Builds a map from a list in which keys and values alternate."},
    {"apoc.map.merge(first, second)",
     "Returns a map with the entries of two maps. The second wins where both have a key."},
    {"apoc.map.mergeList(maps)",
     "Returns a map with the entries of a list of maps. The last one that has a key wins."},
    {"apoc.map.setKey apoc.map.setEntry(map, key, value)",
     "Returns a copy of a map in which a key has the given value."},
    {"apoc.map.setPairs(map, pairs)",
     "Returns a copy of a map with entries added or replaced from a list of `[key, value]` lists."},
    {"apoc.map.setLists(map, keys, values)",
     "Returns a copy of a map with entries added or replaced from a list of keys and an equally "
     "long list of values."},
    {"apoc.map.setValues(map, keysAndValues)",
     "Returns a copy of a map with entries added or replaced from a list in which keys and values "
     "alternate."},
    // Strings
    {"apoc.text.join(list, separator)",
     "Joins a list of strings with a separator, and writes a null element as `null`."},
    {"apoc.text.split(text, pattern, limit = 0) :: LIST<STRING>",
     "Cuts a string at each match of a regular expression, and returns the parts.",
     {{"limit",
       "A positive number is the greatest number of parts. With 0, empty parts at the end are "
       "dropped, and with a negative number they stay."}}},
    {"apoc.text.regexGroups(text, pattern) :: LIST<LIST<STRING>>",
     "Lists the matches of a regular expression, each as a list of the matched text followed by "
     "its groups."},
    {"apoc.text.distance apoc.text.levenshteinDistance(first, second)",
     "Counts the fewest insertions, deletions and replacements of characters that turn one string "
     "into the other."},
    {"apoc.text.levenshteinSimilarity(first, second)",
     "Scores two strings from 0 to 1, as 1 minus their edit distance divided by the length of the "
     "longer one."},
    // Times
    {"apoc.date.currentTimestamp()",
     "Reads the clock at each call, in milliseconds since 1970-01-01T00:00Z."},
    {"apoc.date.systemTimezone()",
     "Returns `UTC`, which Braid uses whatever the time zone of the machine is."},
    {"apoc.date.format(time, unit = 'ms', pattern = 'yyyy-MM-dd HH:mm:ss', timezone = 'UTC')",
     "Writes a Unix time as a date and time in a time zone.",
     {kEpochUnitNote, kSimplePatternNote}},
    {"apoc.date.parse(text, unit = 'ms', pattern = 'yyyy-MM-dd HH:mm:ss', timezone = 'UTC')",
     "Reads a date and time from a string, and returns it as a Unix time in the given unit.",
     {kEpochUnitNote,
      kSimplePatternNote,
      {"timezone", "It applies if the text has no zone of its own."}}},
    {"apoc.date.toISO8601(time, unit = 'ms')",
     "Writes a Unix time as an ISO 8601 string in UTC, with milliseconds.",
     {kEpochUnitNote}},
    {"apoc.date.fromISO8601(text)",
     "Reads an ISO 8601 date and time, and returns it in milliseconds since 1970-01-01T00:00Z."},
    {"apoc.date.field(milliseconds, unit = 'd', timezone = 'UTC')",
     "Returns one component of a Unix time, such as the day of the month.",
     {{"unit",
       "`'ms'`, `'s'`, `'m'`, `'h'`, `'d'`, `'w'` for the day of the week, `'month'` or "
       "`'year'`."}}},
    {"apoc.date.convert(time, unit, toUnit)",
     "Expresses an amount of time in another unit, rounded towards zero.",
     {kEpochUnitNote}},
    {"apoc.date.add(time, unit, amount, amountUnit)",
     "Adds an amount of time to a Unix time, and returns the sum in the unit of that time.",
     {kEpochUnitNote}},
    {"apoc.date.convertFormat(text, pattern, toPattern = 'yyyy-MM-dd')",
     "Reads a date or time in one layout, and writes it in another.",
     {{"pattern",
       "A pattern as for `format`, or a name such as `'basic_date'`. The same holds for "
       "`toPattern`."}}},
    {"apoc.temporal.format(value, pattern = 'yyyy-MM-dd')",
     "Writes a temporal value or a duration as a string.",
     {{"pattern",
       "A pattern as for `format`, or a name such as `'basic_date'` or `'iso_instant'`."}}},
};

}  // namespace

HelpEntries apoc_function_entries() { return kApocFunctionEntries; }

}  // namespace braid::cypher
