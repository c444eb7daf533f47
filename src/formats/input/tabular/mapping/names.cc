// SPDX-License-Identifier: Apache-2.0
#include "formats/input/tabular/mapping/names.h"

#include <algorithm>
#include <array>
#include <utility>

#include <utf8proc.h>

#include "base/util/ascii.h"
#include "base/util/utf8.h"
#include "formats/input/tabular/partitions.h"

namespace braid::tabular {
namespace naming {
namespace {

bool is_identifier(std::string_view text) {
  return !text.empty() && std::all_of(text.begin(), text.end(), base::is_word_byte);
}

constexpr std::pair<std::string_view, std::string_view> kIrregularPlurals[] = {
    {"people", "person"},   {"children", "child"}, {"women", "woman"},     {"movies", "movie"},
    {"cookies", "cookie"},  {"series", "series"},  {"species", "species"}, {"news", "news"},
    {"statuses", "status"}, {"buses", "bus"},      {"vertices", "vertex"}, {"heroes", "hero"}};

bool is_filler(const std::string& word) {
  std::string key = schema::folded_case(word);
  while (!key.empty() && base::is_digit(key.back())) key.pop_back();
  return is_one_of(
      key, {"", "part", "header", "headers", "nodes", "edges", "rels", "relationships", "export"});
}

}  // namespace
}  // namespace naming

std::string column_key(std::string_view name) {
  constexpr auto kFolding = static_cast<utf8proc_option_t>(UTF8PROC_DECOMPOSE | UTF8PROC_CASEFOLD);
  std::string key;
  for (std::string_view rest = name; !rest.empty();) {
    const base::CodePoint point = base::decode_utf8(rest);
    const auto code = static_cast<utf8proc_int32_t>(point.value);
    rest.remove_prefix(std::max<std::size_t>(point.size, 1));
    if (code == '_' || code < ' ' || utf8proc_category(code) == UTF8PROC_CATEGORY_ZS) continue;
    std::array<utf8proc_int32_t, 32> parts{};
    const auto count =
        utf8proc_decompose_char(code, parts.data(), std::ssize(parts), kFolding, nullptr);
    for (std::size_t i = 0; std::cmp_less(i, count) && i < parts.size(); ++i)
      base::append_utf8(key, static_cast<char32_t>(parts[i]));
  }
  return key.empty() ? std::string(name) : key;
}

bool has_sign(std::string_view name) {
  while (!name.empty()) {
    const base::CodePoint point = base::decode_utf8(name);
    const auto category = utf8proc_category(static_cast<utf8proc_int32_t>(point.value));
    if ((category >= UTF8PROC_CATEGORY_SM && category <= UTF8PROC_CATEGORY_SO) ||
        std::u32string_view(U"%‰#").find(point.value) != std::u32string_view::npos)
      return true;
    name.remove_prefix(std::max<std::size_t>(point.size, 1));
  }
  return false;
}

std::vector<std::string> lower_words(std::string_view name) {
  std::string spaced = " ";
  for (const char c : name) {
    if ((base::is_upper(c) && base::is_lower(spaced.back())) ||
        base::is_digit(c) != base::is_digit(spaced.back()))
      spaced += ' ';
    spaced += c;
  }
  return name_words(schema::folded_case(spaced));
}

std::string join_words(std::span<const std::string> words, std::string_view separator) {
  std::string out;
  for (const std::string& word : words) {
    if (!out.empty()) out += separator;
    out += word;
  }
  return out;
}

bool is_one_of(std::string_view name, std::initializer_list<std::string_view> names) {
  return std::find(names.begin(), names.end(), name) != names.end();
}

bool is_plural_of(std::string_view key, std::string_view singular) {
  if (singular.empty()) return false;
  if (key.starts_with(singular) && is_one_of(key.substr(singular.size()), {"s", "es"})) return true;
  return singular_of(std::string(key)) == singular;
}

std::string singular_of(std::string word) {
  if (!naming::is_identifier(word) || word.size() < 4) return word;
  const std::string lower = schema::folded_case(word);
  for (const auto& [plural, singular] : naming::kIrregularPlurals) {
    if (lower.ends_with(plural))
      return word.replace(word.size() - plural.size() + 1, plural.size(), singular.substr(1));
  }
  if (lower.ends_with("ies")) return word.replace(word.size() - 3, 3, "y");
  for (const std::string_view ending : {"sses", "shes", "ches", "xes"}) {
    if (lower.ends_with(ending)) return word.substr(0, word.size() - 2);
  }
  if (lower.ends_with('s') && !is_one_of(lower.substr(lower.size() - 2), {"ss", "us", "is"}))
    word.pop_back();
  return word;
}

std::string file_stem(std::string_view path) {
  if (is_one_of(path, {"-", "<stdin>", "stdin", "standard input", "/dev/stdin"}) ||
      path.starts_with("/dev/fd/"))
    return {};
  path.remove_prefix(path.rfind('/') + 1);
  for (std::size_t dot = path.rfind('.'); dot != std::string_view::npos; dot = path.rfind('.')) {
    if (!is_one_of(
            schema::folded_case(path.substr(dot + 1)),
            {"csv",      "tsv",    "tab",     "psv", "txt",    "dat",     "tbl",     "json",
             "jsonl",    "ndjson", "parquet", "pq",  "arrow",  "arrows",  "feather", "ipc",
             "gz",       "zst",    "zstd",    "bz2", "xz",     "lz4",     "zip",     "snappy",
             "edgelist", "xlsx",   "xlsm",    "db",  "sqlite", "sqlite3", "graphml", "gexf",
             "gml",      "mtx",    "el",      "ncol"}))
      break;
    path = path.substr(0, dot);
  }
  return std::string(path);
}

std::vector<std::string> file_words(std::string_view path) {
  std::vector<std::string> words = name_words(file_stem(path));
  const bool is_part =
      words.size() > 1 && is_one_of(words[0], {"part", "data"}) && base::is_digit(words[1].front());
  if (auto table = name_words(file_stem(partitioned_directory(path))); !table.empty()) {
    words = std::move(table);
  } else if (const std::size_t slash = path.rfind('/');
             is_part && partitions_of(path).empty() && slash != std::string_view::npos) {
    std::vector<std::string> directory = name_words(file_stem(path.substr(0, slash)));
    if (!directory.empty()) words = std::move(directory);
  }
  while (words.size() > 1 && naming::is_filler(words.back())) words.pop_back();
  while (words.size() > 1 && naming::is_filler(words.front()) && match_key(words.front()) != "part")
    words.erase(words.begin());
  return words;
}

bool is_placeholder_name(std::string_view path) {
  return path.starts_with('<') && path.ends_with('>');
}

bool is_graph_table(std::string_view path) {
  if (!path.ends_with("/nodes") && !path.ends_with("/edges")) return false;
  const std::string_view file = path.substr(0, path.rfind('/'));
  const std::string_view name = file.substr(file.rfind('/') + 1);
  return file_stem(file) != name || name.ends_with(".xml") || name.ends_with(".cyjs") ||
         is_placeholder_name(name);
}

std::pair<FileRole, std::string> role_of_file(std::string_view path) {
  std::vector<std::string> words = lower_words(file_stem(path));
  const auto take = [&](std::initializer_list<std::string_view> names) {
    return std::erase_if(words, [&](const std::string& word) { return is_one_of(word, names); }) >
           0;
  };
  FileRole role = FileRole::kNone;
  if (take({"edges", "edge", "edgelist", "links", "rels", "relationships", "arcs"}) ||
      path.find(".edgelist") != std::string_view::npos) {
    role = FileRole::kEdges;
  } else if (take({"nodes", "nodelist", "vertices"})) {
    role = FileRole::kNodes;
  }
  if (const std::size_t slash = path.rfind('/'); words.empty() && slash != std::string_view::npos)
    words = lower_words(file_stem(path.substr(0, slash)));
  return {role, join_words(words)};
}

bool is_generic_file_name(std::string_view path) {
  return !is_graph_table(path) && is_one_of(match_key(join_words(file_words(path))),
                                            {"", "nodes", "edges", "rels", "relationships"});
}

int direction_of(std::string_view first, std::string_view second) {
  const auto has = [](std::string_view name, std::initializer_list<std::string_view> wanted) {
    const std::vector<std::string> words = lower_words(name);
    return std::any_of(words.begin(), words.end(),
                       [&](const std::string& word) { return is_one_of(word, wanted); });
  };
  const auto leads = [&](std::string_view from, std::string_view to) {
    return has(from, {"follower"}) || has(to, {"followee", "followed"}) ||
           (has(from, {"from", "src", "source", "start", "origin", "sender", "caller", "payer",
                       "citing"}) &&
            has(to, {"to", "dst", "dest", "destination", "target", "end", "receiver", "recipient",
                     "callee", "payee", "cited"}));
  };
  return int{leads(first, second)} - int{leads(second, first)};
}

std::string property_name_of(std::string_view text) {
  if (naming::is_identifier(text) && (base::is_lower(text[0]) || text[0] == '_'))
    return std::string(text);
  const std::vector<std::string> words = name_words(text);
  std::string name = join_words(words);
  if (!naming::is_identifier(name)) return {};
  const bool is_camel_case = words.size() == 1 && name.size() > 1 && base::is_lower(name[1]);
  name = is_camel_case ? schema::folded_case(name.substr(0, 1)) + name.substr(1)
                       : schema::folded_case(name);
  return base::is_digit(name[0]) ? '_' + name : name;
}

std::string type_name_of(std::string_view text) {
  if (naming::is_identifier(text) && base::is_upper(text[0])) return std::string(text);
  std::string name;
  for (std::string& word : name_words(text)) {
    word[0] = base::to_upper(word[0]);
    name += word;
  }
  if (!naming::is_identifier(name)) return {};
  return base::is_digit(name[0]) ? 'T' + name : name;
}

std::string node_type_name_of(std::string_view text) {
  const std::string name = type_name_of(text);
  return name == text ? name : singular_of(name);
}

bool is_same_type_name(std::string_view left, std::string_view right) {
  const std::string one = match_key(left);
  const std::string other = match_key(right);
  return !one.empty() && (one == other || is_plural_of(one, other) || is_plural_of(other, one));
}

}  // namespace braid::tabular
