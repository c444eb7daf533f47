// SPDX-License-Identifier: Apache-2.0
#include "query/golden/script.h"

#include <algorithm>
#include <array>
#include <sstream>
#include <string_view>

namespace braid::golden {
namespace {

constexpr std::array<std::string_view, 9> kVerbs{"schema",   "load",  "mutate", "branch", "drop",
                                                 "optimize", "query", "cypher", "merge"};

std::vector<std::string> words_of(const std::string& line) {
  std::istringstream in(line);
  std::vector<std::string> words;
  for (std::string word; in >> word;) words.push_back(word);
  return words;
}

Error fault(std::size_t line, std::string_view what) {
  return Error(ErrorCode::parse_error, std::string(what)).with("line", line);
}

/// One line behind the first; false if it belongs to the text.
bool read_expectation(const std::string& line, Statement& statement) {
  const std::vector<std::string> words = words_of(line);
  if (words.empty() || statement.verb == "schema") return false;
  if (words[0] == "with") {
    statement.parameters = line.substr(5);
  } else if (words[0] == "affects") {
    for (std::size_t i = 1; i + 1 < words.size(); i += 2) {
      statement.affects.emplace_back(words[i], std::stoull(words[i + 1]));
    }
  } else if (words[0] == "error") {
    statement.error = line.substr(6);
  } else if (words[0] == "rows" && (statement.verb == "query" || statement.verb == "cypher")) {
    statement.has_rows = true;
    statement.in_any_order = words.size() > 1;
  } else {
    return false;
  }
  return true;
}

}  // namespace

Result<std::vector<Statement>> read_script(const std::string& text) {
  std::vector<Statement> statements;
  std::istringstream in(text);
  std::size_t number = 0;
  bool is_inside = false;
  for (std::string line; std::getline(in, line);) {
    ++number;
    if (line.starts_with('#')) continue;
    if (line.find_first_not_of(' ') == std::string::npos) {
      is_inside = false;
      continue;
    }
    if (!is_inside) {
      std::vector<std::string> words = words_of(line);
      const std::string verb = words.front();
      if (std::find(kVerbs.begin(), kVerbs.end(), verb) == kVerbs.end()) {
        return fault(number, "no statement: " + verb);
      }
      words.erase(words.begin());
      statements.push_back({});
      statements.back().verb = verb;
      statements.back().words = std::move(words);
      statements.back().line = number;
      is_inside = true;
      continue;
    }
    Statement& statement = statements.back();
    if (statement.has_rows) {
      statement.rows.push_back(line);
    } else if (!read_expectation(line, statement)) {
      statement.text += line + "\n";
    }
  }
  return statements;
}

}  // namespace braid::golden
