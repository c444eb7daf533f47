// SPDX-License-Identifier: Apache-2.0
// Compares the names of columns and files with those of a schema, and makes valid names of them.
// Layer: input.
// Threads: pure functions.
#pragma once

#include <cstdint>
#include <initializer_list>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "storage/schema/column_names.h"

namespace braid::tabular {

using schema::match_key;
using schema::name_words;

/// Two headers name one column if they have the same key. It ignores only case, spaces and
/// underscores.
std::string column_key(std::string_view name);
/// Whether the name has the sign of a unit or of a comparison, as "Growth %" and "Age <18" have.
bool has_sign(std::string_view name);

/// The name_words() in lower case, and also split at capitals and digits: "userID2" gives user, id
/// and 2.
std::vector<std::string> lower_words(std::string_view name);
std::string join_words(std::span<const std::string> words, std::string_view separator = "_");
bool is_one_of(std::string_view name, std::initializer_list<std::string_view> names);

/// Whether `key` is an English plural of `singular`. Both are match keys.
bool is_plural_of(std::string_view key, std::string_view singular);
/// Ignores case, punctuation and a plural.
bool is_same_type_name(std::string_view left, std::string_view right);
/// Returns the word itself unless it looks like an English plural.
std::string singular_of(std::string word);

/// The file name without its directory and its format and compression suffixes. Empty for standard
/// input.
std::string file_stem(std::string_view path);
/// The words of the stem that may name a type: "nodes_person_part2" gives "person". A file such as
/// "part-0001", or one in a partition, is named by its directory.
std::vector<std::string> file_words(std::string_view path);
/// Whether the name says nothing about a type, like "nodes.csv" or standard input.
bool is_generic_file_name(std::string_view path);

/// Whether the name stands for data that has none, like "<DataFrame>".
bool is_placeholder_name(std::string_view path);
/// Whether it is that of a graph file's table, like "club.graphml/nodes".
bool is_graph_table(std::string_view path);

enum class FileRole : std::uint8_t { kNone, kNodes, kEdges };
/// What a word of the name says that the file holds, and the other words: "club-edges.csv" and
/// "club.gml/edges" give kEdges and "club".
std::pair<FileRole, std::string> role_of_file(std::string_view path);

/// 1 if the names of two columns say that edges go from the first to the second, as "from_user" and
/// "to_user" do; -1 for the opposite; 0 if they do not tell.
int direction_of(std::string_view first, std::string_view second);

/// Names that `.pg` accepts; a valid name is returned unchanged. Empty if the text has no letter or
/// digit, or has a letter of another script.
std::string property_name_of(std::string_view text);
std::string type_name_of(std::string_view text);
/// The same in the singular, unless the text is a valid name: "people" gives "Person".
std::string node_type_name_of(std::string_view text);

}  // namespace braid::tabular
