// SPDX-License-Identifier: Apache-2.0
// Describes the functions of Cypher itself, except the temporal ones.
#include "query/lang/cypher/help/entries.h"

namespace braid::cypher {
namespace {

constexpr HelpNote kTrimmedNote = {"characters",
                                   "The characters to remove. Without it, white space is removed."};
constexpr HelpNote kPercentileNote = {"fraction", "A number from 0 to 1; 0.5 gives the median."};
constexpr HelpNote kSearchedNote = {"property",
                                    "A property of a node or relationship, written as `n.title`."};
constexpr HelpNote kTextModeNote = {"mode",
                                    "`'any'`, `'all'`, `'phrase'`, `'prefix'` or `'fuzzy'`."};
constexpr HelpNote kTextEditsNote = {"edits",
                                     "In the mode `'fuzzy'`, how many characters of a word may "
                                     "differ: 2 unless it is given, and at most 4."};

constexpr HelpEntry kCoreFunctionEntries[] = {
    // Aggregates
    {"count(value :: ANY) :: INTEGER",
     "Counts the values that are not null. `count(*)` counts the rows."},
    {"sum(value)", "Adds up the numbers, or the durations, of a group. The sum of no values is 0."},
    {"avg(value)",
     "Returns the arithmetic mean of the numbers, or the durations, of a group. It is null if "
     "there are none."},
    {"min(value)", "Returns the value of a group that `ORDER BY` would put first. It skips nulls."},
    {"max(value)", "Returns the value of a group that `ORDER BY` would put last. It skips nulls."},
    {"collect collect_list(value)",
     "Gathers the values of a group into a list, and leaves out nulls."},
    {"stDev stdev_samp(value)",
     "Returns the sample standard deviation of a group, which divides by n - 1. It is 0 for fewer "
     "than two numbers."},
    {"stDevP stdev_pop(value)",
     "Returns the population standard deviation of a group, which divides by n. It is 0 for fewer "
     "than two numbers."},
    {"percentileCont percentile_cont(value, fraction)",
     "Returns a percentile of a group, interpolated linearly between the two nearest numbers.",
     {kPercentileNote}},
    {"percentileDisc percentile_disc(value, fraction)",
     "Returns the smallest number of a group that is at or above the given fraction of its "
     "numbers.",
     {kPercentileNote}},
    // Nodes, relationships and paths
    {"id(element :: NODE | RELATIONSHIP) :: STRING | INTEGER",
     "Returns the id of a node or relationship as a string. Over Bolt, and after `CYPHER "
     "id=integer`, it returns an integer."},
    {"elementId(element :: NODE | RELATIONSHIP) :: STRING",
     "Returns a string that identifies a node or relationship. In a typed graph it has the form "
     "`Type:id`."},
    {"labels(node :: NODE) :: LIST<STRING>", "Returns the labels of a node."},
    {"type(relationship :: RELATIONSHIP) :: STRING", "Returns the name of a relationship's type."},
    {"startNode(relationship :: RELATIONSHIP) :: NODE",
     "Returns the node that a relationship leaves."},
    {"endNode(relationship :: RELATIONSHIP) :: NODE",
     "Returns the node that a relationship points to."},
    {"keys(value :: NODE | RELATIONSHIP | MAP) :: LIST<STRING>",
     "Returns the keys of a map, or the names of the properties that a node or relationship has."},
    {"properties(value :: NODE | RELATIONSHIP | MAP) :: MAP",
     "Returns the properties of a node or relationship as a map. A map is returned unchanged."},
    {"exists(expression :: ANY) :: BOOLEAN",
     "Tests whether a property is not null, or whether a pattern has a match.",
     {{"expression", "A property such as `n.name`, or a pattern such as `(n)-->()`."}}},
    {"property_exists(element :: NODE | RELATIONSHIP, property :: ANY) :: BOOLEAN",
     "Tests whether a node or relationship has a property, as in `property_exists(n, name)`. It is "
     "null if the element is null.",
     {{"element", "A variable."}, {"property", "The name of the property, without quotes."}}},
    {"nodes(path) :: LIST<NODE>", "Returns the nodes of a path from its start to its end."},
    {"relationships(path) :: LIST<RELATIONSHIP>",
     "Returns the relationships of a path from its start to its end."},
    {"length path_length(value)",
     "Returns the number of relationships in a path. For a list or a string, it equals `size`."},
    // Lists
    {"all(variable :: ANY, list :: LIST<ANY>, condition :: BOOLEAN) :: BOOLEAN",
     "Tests whether every element of a list satisfies a condition. It is written `all(variable IN "
     "list WHERE condition)`."},
    {"any(variable :: ANY, list :: LIST<ANY>, condition :: BOOLEAN) :: BOOLEAN",
     "Tests whether some element of a list satisfies a condition. It is written `any(variable IN "
     "list WHERE condition)`."},
    {"none(variable :: ANY, list :: LIST<ANY>, condition :: BOOLEAN) :: BOOLEAN",
     "Tests whether a condition is false for every element of a list. It is written `none(variable "
     "IN list WHERE condition)`."},
    {"single(variable :: ANY, list :: LIST<ANY>, condition :: BOOLEAN) :: BOOLEAN",
     "Tests whether one element of a list, and no other, satisfies a condition. It is written "
     "`single(variable IN list WHERE condition)`."},
    {"reduce(accumulator :: ANY, initial :: ANY, variable :: ANY, list :: LIST<ANY>, step :: ANY) "
     ":: ANY",
     "Folds a list into one value: for each element, `step` gives the accumulator its next value. "
     "It is written `reduce(accumulator = initial, variable IN list | step)`."},
    {"allReduce(accumulator :: ANY, initial :: ANY, variable :: ANY, list :: LIST<ANY>, step :: "
     "ANY, condition :: BOOLEAN) :: BOOLEAN",
     "Folds a list as `reduce` does, and tests whether a condition holds after every step. It is "
     "written `allReduce(accumulator = initial, variable IN list | step, condition)`."},
    {"size(value)",
     "Counts the elements of a list, the characters of a string or the bytes of a blob."},
    {"cardinality(value)",
     "Counts the elements of a list, the entries of a map, or the nodes and relationships of a "
     "path."},
    {"isEmpty(value)", "Tests whether a list, map or string has nothing in it."},
    {"head(list)", "Returns the element at the start of a list, or null if the list is empty."},
    {"last(list)", "Returns the element at the end of a list, or null if the list is empty."},
    {"tail(list)", "Returns a list without its first element."},
    {"reverse(value)",
     "Returns the elements of a list, or the characters of a string, from last to first."},
    {"range(start :: INTEGER, end :: INTEGER, step = 1 :: INTEGER) :: LIST<INTEGER>",
     "Lists the integers from `start` to `end`, including `end` if a step reaches it.",
     {{"step", "The difference between neighbors. It may be negative, but not 0."}}},
    {"coll.distinct(list)", "Removes repeated elements from a list, and keeps the first of each."},
    {"coll.flatten(list, depth = 1)",
     "Replaces the lists inside a list by their elements, down to `depth` levels."},
    {"coll.indexOf(list, value)",
     "Returns the first position of a value in a list, counted from 0, or -1 if it does not "
     "occur."},
    {"coll.insert(list, index, value)",
     "Returns a list with a value inserted before the position `index`. The index must be from 0 "
     "to the size of the list."},
    {"coll.remove(list, index)",
     "Returns a list without the element at the position `index`. A position that the list lacks "
     "is an error."},
    {"coll.min(list)",
     "Returns the element of a list that `ORDER BY` would put first, or null if the list is "
     "empty."},
    {"coll.max(list)",
     "Returns the element of a list that `ORDER BY` would put last. That is null if the list is "
     "empty or contains a null."},
    {"coll.sort(list)", "Sorts a list in the ascending order of `ORDER BY`."},
    // Nulls, types and conversions
    {"coalesce(values :: ANY) :: ANY",
     "Returns the first of its arguments that is not null, or null if all are.",
     {{"values", "One or more values, each as an argument of its own."}}},
    {"nullIf(value, other)", "Returns null if both arguments are equal, and otherwise the first."},
    {"valueType(value)", "Returns the name of a value's Cypher type, such as `INTEGER NOT NULL`."},
    {"toBoolean(value)",
     "Converts `'true'` or `'false'` in any letter case, or an integer, of which only 0 is false, "
     "to a boolean. Any other string gives null, and a type that cannot be converted is an error."},
    {"toBooleanOrNull(value)",
     "Converts a value as `toBoolean` does, but returns null where that would fail."},
    {"toBooleanList(list) :: LIST<BOOLEAN>",
     "Applies `toBooleanOrNull` to each element of a list."},
    {"toInteger(value)",
     "Converts a number, a numeric string or a boolean to an integer, and drops any fraction. Any "
     "other string gives null, and another type or a result beyond 64 bits is an error."},
    {"toIntegerOrNull(value)",
     "Converts a value as `toInteger` does, but returns null where that would fail."},
    {"toIntegerList(list) :: LIST<INTEGER>",
     "Applies `toIntegerOrNull` to each element of a list."},
    {"toFloat(value)",
     "Converts a number or a numeric string to a float. Any other string gives null, and another "
     "type is an error."},
    {"toFloatOrNull(value)",
     "Converts a value as `toFloat` does, but returns null where that would fail."},
    {"toFloatList(list) :: LIST<FLOAT>", "Applies `toFloatOrNull` to each element of a list."},
    {"toString(value)",
     "Returns the text of a boolean, number, string, temporal value or point. Another type is an "
     "error."},
    {"toStringOrNull(value)",
     "Converts a value as `toString` does, but returns null where that would fail."},
    {"toStringList(list) :: LIST<STRING>", "Applies `toStringOrNull` to each element of a list."},
    // Numbers
    {"abs(number)", "Returns a number without its sign. An integer stays an integer."},
    {"sign(number)", "Returns -1 for a negative number, 1 for a positive one, and otherwise 0."},
    {"ceil ceiling(number)", "Rounds a number up to a whole one, which it returns as a float."},
    {"floor(number)", "Rounds a number down to a whole one, which it returns as a float."},
    {"round(number, places = 0, mode?)",
     "Rounds a number to `places` decimal digits. It works on the number as it is printed, so "
     "1.005 rounds to 1.01.",
     {{"places", "A negative count rounds to tens, hundreds and so on."},
      {"mode",
       "`'UP'`, `'DOWN'`, `'CEILING'`, `'FLOOR'`, `'HALF_UP'`, `'HALF_DOWN'` or `'HALF_EVEN'`. "
       "Without it, a tie goes towards positive infinity if `places` is 0, and otherwise away from "
       "zero."}}},
    {"isNaN(number)", "Tests whether a number is the float NaN."},
    {"sqrt(number)", "Computes the square root, which is NaN for a negative number."},
    {"exp(number)", "Raises e to the power of a number."},
    {"log ln(number)", "Computes the logarithm to the base e."},
    {"log10(number)", "Computes the logarithm to the base 10."},
    {"e()", "Returns Euler's number, about 2.71828."},
    {"pi()", "Returns the ratio of a circle's circumference to its diameter, about 3.14159."},
    {"sin(angle)", "Computes the sine of an angle in radians."},
    {"cos(angle)", "Computes the cosine of an angle in radians."},
    {"tan(angle)", "Computes the tangent of an angle in radians."},
    {"cot(angle)", "Computes the cotangent of an angle in radians."},
    {"haversin(angle)", "Computes `(1 - cos(angle)) / 2` for an angle in radians."},
    {"asin(number)",
     "Computes the angle in radians that has this sine. It is NaN outside -1 to 1."},
    {"acos(number)",
     "Computes the angle in radians that has this cosine. It is NaN outside -1 to 1."},
    {"atan(number)", "Computes the angle in radians that has this tangent."},
    {"atan2(y, x)",
     "Computes the angle in radians, from -pi to pi, between the positive x-axis and the point (x, "
     "y)."},
    {"sinh(number)", "Computes the hyperbolic sine."},
    {"cosh(number)", "Computes the hyperbolic cosine."},
    {"tanh(number)", "Computes the hyperbolic tangent."},
    {"coth(number)", "Computes the hyperbolic cotangent, which is NaN for 0."},
    {"degrees(angle)", "Expresses in degrees an angle that is given in radians."},
    {"radians(angle)", "Expresses in radians an angle that is given in degrees."},
    {"rand()", "Draws a pseudorandom float that is at least 0 and less than 1."},
    {"randomUUID apoc.create.uuid()",
     "Returns a new version 4 UUID as a string. It comes from a pseudorandom generator, so it is "
     "not suitable as a secret."},
    // Strings
    {"char_length character_length(text)", "Counts the Unicode code points of a string."},
    {"substring(text, start, length?)",
     "Returns the part of a string that begins at the position `start`, counted in characters from "
     "0.",
     {{"length",
       "The greatest number of characters to return. Without it, the part extends to the end."}}},
    {"left(text, length)",
     "Returns the first `length` characters of a string, or all if it has fewer."},
    {"right(text, length)",
     "Returns the last `length` characters of a string, or all if it has fewer."},
    {"trim(text)",
     "Removes white space from both ends of a string. The form `trim(LEADING 'x' FROM text)`, also "
     "with `TRAILING` or `BOTH`, chooses the end and the characters."},
    {"btrim(text, characters?)",
     "Removes white space, or the given characters, from both ends of a string.",
     {kTrimmedNote}},
    {"ltrim(text, characters?)",
     "Removes white space, or the given characters, from the start of a string.",
     {kTrimmedNote}},
    {"rtrim(text, characters?)",
     "Removes white space, or the given characters, from the end of a string.",
     {kTrimmedNote}},
    {"toUpper upper(text)",
     "Converts a string to upper case by the full Unicode mapping, which can change its length."},
    {"toLower lower(text)",
     "Converts a string to lower case by the full Unicode mapping, which can change its length."},
    {"replace(text, search, replacement, limit?)",
     "Replaces the occurrences of one string in another. `search` is plain text, not a pattern.",
     {{"limit", "How many occurrences to replace, from the start. Without it, all are replaced."}}},
    {"split(text, separator) :: LIST<STRING>",
     "Cuts a string at each occurrence of a separator, and returns the parts.",
     {{"separator",
       "A string, or a list of strings that each separate. An empty one cuts between all "
       "characters."}}},
    {"normalize(text, form = NFC)",
     "Converts a string to a Unicode normalization form.",
     {{"form", "One of the keywords `NFC`, `NFD`, `NFKC` and `NFKD`, without quotes."}}},
    {"string.indexOf(text, search)",
     "Returns the first position of one string in another, counted in characters from 0, or -1 if "
     "it does not occur."},
    {"string.join(list, separator)",
     "Joins a list of strings with a separator, and leaves out nulls."},
    {"string.regexReplace apoc.text.replace apoc.text.regreplace(text, pattern, replacement)",
     "Replaces every match of a regular expression in a string.",
     {{"pattern", "A regular expression in Java's syntax."},
      {"replacement",
       "`$1` stands for the first group of the match, and a backslash quotes the next "
       "character."}}},
    // Points
    {"point(coordinates)",
     "Builds a Cartesian or a WGS 84 point from a map. It is null if a value of the map is null.",
     {{"coordinates",
       "The keys are `x`, `y` and optionally `z`, or `longitude`, `latitude` and optionally "
       "`height`. `crs` or `srid` names the coordinate system."}}},
    {"point.distance distance(from :: POINT, to :: POINT)",
     "Returns the straight distance between two Cartesian points, or the great-circle distance in "
     "meters between two geographic ones. It is null unless both are points of one coordinate "
     "system."},
    {"point.withinBBox(point :: POINT, lowerLeft :: POINT, upperRight :: POINT)",
     "Tests whether a point lies in a box or on its border; a geographic box may cross the 180th "
     "meridian. It is null unless all are points of one coordinate system."},
    // Vectors and search
    {"vector(coordinates, dimension, type)",
     "Checks the dimension of a list of numbers, and converts them to a coordinate type. The "
     "result is a list.",
     {{"coordinates", "A list of finite numbers, or its JSON text."},
      {"dimension", "The number of coordinates, from 1 to 4096."},
      {"type",
       "A keyword without quotes: `FLOAT`, `FLOAT64`, `FLOAT32`, `INTEGER`, `INTEGER64`, "
       "`INTEGER32`, `INTEGER16` or `INTEGER8`. `INT` may replace `INTEGER`."}}},
    {"vector_dimension_count(vector)",
     "Counts the coordinates of a vector, which must be finite numbers."},
    {"vector_distance(left, right, metric)",
     "Computes the distance between two vectors of the same dimension. A smaller result means "
     "closer vectors, so `DOT` gives the negated dot product.",
     {{"metric",
       "A keyword without quotes: `EUCLIDEAN`, `EUCLIDEAN_SQUARED`, `MANHATTAN`, `COSINE`, `DOT` "
       "or `HAMMING`."}}},
    {"vector_norm(vector, metric)",
     "Computes the distance of a vector from the origin.",
     {{"metric", "The keyword `EUCLIDEAN` or `MANHATTAN`, without quotes."}}},
    {"vector.similarity.cosine(left, right)",
     "Scores two vectors from 0 to 1 as `(1 + cosine) / 2`, in the 32-bit precision of a vector "
     "index. A zero vector is an error."},
    {"vector.similarity.euclidean(left, right)",
     "Scores two vectors from 0 to 1 as `1 / (1 + squared distance)`, in the 32-bit precision of a "
     "vector index."},
    {"search.matches(property :: STRING, text :: STRING, mode = 'any' :: STRING, edits? :: "
     "INTEGER) :: BOOLEAN",
     "Tests whether a string property matches the words of a search text. It is false if the "
     "property is null.",
     {kSearchedNote, kTextModeNote, kTextEditsNote}},
    {"search.bm25(property :: STRING, text :: STRING, mode = 'any' :: STRING, edits? :: INTEGER) "
     ":: FLOAT",
     "Returns the BM25 relevance of a string property for a search text, or 0 if it does not "
     "match.",
     {kSearchedNote, kTextModeNote, kTextEditsNote}},
    {"search.distance(property :: LIST<ANY>, query :: STRING | LIST<ANY>, distance? :: STRING, "
     "width? :: INTEGER) :: FLOAT",
     "Returns the distance between a vector property and a query, or null if the property is null.",
     {kSearchedNote,
      {"query", "A vector, or a text whose embedding Braid computes."},
      {"distance",
       "`'l2'`, `'cosine'` or `'dot'`. Without it, the distance is that of the property or its "
       "index."},
      {"width",
       "The number of candidates that an index search keeps. Without it, Braid uses the width that "
       "it has measured for the index."}}},
    // LOAD CSV
    {"file() :: STRING",
     "Returns the path of the file that `LOAD CSV` has read the current row from."},
    {"linenumber() :: INTEGER",
     "Returns the number of the line on which the current row of `LOAD CSV` begins."},
};

}  // namespace

HelpEntries core_function_entries() { return kCoreFunctionEntries; }

}  // namespace braid::cypher
