// SPDX-License-Identifier: Apache-2.0
// Restricted handles, and results as text that tests can compare.
#pragma once

#include <algorithm>
#include <cstdlib>
#include <memory>
#include <string>
#include <vector>

#include <fmt/format.h>
#include <gtest/gtest.h>

#include "base/value/value_text.h"
#include "braid/braid.h"

namespace braid::rows_test {

using Lines = std::vector<std::string>;

inline std::string text_of(const Error& error) {
  std::string text = error.message();
  for (const auto& [name, value] : error.details()) text += fmt::format(" {}={}", name, value);
  return text;
}

template <class T>
T must(Result<T> result) {
  if (!result) {
    ADD_FAILURE() << text_of(result.error());
    std::abort();
  }
  return *std::move(result);
}

template <class T>
testing::AssertionResult fails(const Result<T>& result, ErrorCode code) {
  if (result) return testing::AssertionFailure() << "it succeeded";
  const std::string text = text_of(result.error());
  if (result.error().code() == code && text.find("secret") == std::string::npos)
    return testing::AssertionSuccess();
  return testing::AssertionFailure() << text;
}

inline Graph restricted(const Graph& graph, std::vector<RowPolicy::Rule> rules,
                        const std::string& actor = "ann") {
  const auto policy =
      std::make_shared<const RowPolicy>(RowPolicy{std::move(rules), {{"actor"}, {Value(actor)}}});
  return must(graph.as(std::make_shared<const Caller>(Caller{.actor = actor, .rows = policy})));
}

inline std::string json_of(const Value& value) {
  if (const auto* const real = value.as<double>()) return fmt::format("{:.5g}", *real);
  std::string text;
  columnar::append_json(text, value);
  return text;
}

/// The tests write Cypher in upper case, and .gq in lower case.
inline MutateOptions options_for(std::string_view text) {
  MutateOptions options;
  options.language = text.front() < 'a' ? Language::kCypher : Language::kGq;
  return options;
}

inline Result<Receipt> run(Graph& graph, const std::string& text) {
  return graph.mutate(text, {}, options_for(text));
}

/// The rows of a query, sorted.
inline Lines ask(const Snapshot& snapshot, const std::string& text) {
  QueryOptions options;
  options.language = options_for(text).language;
  const auto result = snapshot.query(text, {}, options);
  if (!result) {
    ADD_FAILURE() << text << ": " << text_of(result.error());
    return {"error"};
  }
  Lines lines;
  for (const std::vector<Value>& row : result->rows) {
    std::string& line = lines.emplace_back();
    for (const Value& cell : row) line += (line.empty() ? "" : " ") + json_of(cell);
    std::erase(line, '"');
  }
  std::sort(lines.begin(), lines.end());
  return lines;
}
inline Lines ask(const Graph& graph, const std::string& text) {
  return ask(must(graph.read()), text);
}

inline std::string exported(const Graph& graph, ExportFormat format = ExportFormat::kJsonl,
                            const ExportOptions& options = {}) {
  std::string bytes;
  must(export_stream(must(graph.read()), format, options, [&](std::string_view piece) -> Status {
    bytes += piece;
    return Unit{};
  }));
  return bytes;
}

}  // namespace braid::rows_test
