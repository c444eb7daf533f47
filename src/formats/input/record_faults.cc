// SPDX-License-Identifier: Apache-2.0
// The members of RecordParser that describe a fault.
#include <string>
#include <utility>

#include "formats/input/record_parser.h"

namespace braid::load {

bool RecordParser::syntax_fault() {
  fault_ = {ErrorCode::parse_error, cursor_.fault().what, cursor_.fault().at, 0, field_, "JSON"};
  return false;
}

bool RecordParser::type_fault(const JsonToken& token, std::string message, std::string expected) {
  fault_ = {ErrorCode::type_error, std::move(message), token.begin, extent(token), field_,
            std::move(expected)};
  return false;
}

bool RecordParser::repeated(const JsonToken& name) {
  type_fault(name, "the name stands twice in one object", "each name once");
  fault_.code = ErrorCode::parse_error;
  return false;
}

bool RecordParser::unknown(const JsonToken& name, std::string expected) {
  return type_fault(name, "no such field here", std::move(expected));
}

bool RecordParser::value_fault(ValueProblem problem, const std::string& property) {
  if (problem.element) field_ += "[" + std::to_string(*problem.element) + "]";
  const bool syntax = problem.code == ErrorCode::parse_error;
  fault_ = {problem.code,
            syntax ? std::move(problem.message) : property + ": " + problem.message,
            problem.token.begin,
            syntax ? 0 : extent(problem.token),
            field_,
            std::move(problem.expected),
            std::move(problem.remedy)};
  return false;
}

/// The size of a whole value; a token of an object or array is its bracket only.
std::size_t RecordParser::extent(const JsonToken& token) const {
  if (token.kind != Kind::object && token.kind != Kind::array) return token.end - token.begin;
  columnar::JsonFrame frame;
  frame.scan(text_.substr(token.begin));
  return frame.position();
}

}  // namespace braid::load
