// SPDX-License-Identifier: Apache-2.0
#include "storage/schema/pattern.h"

#include <mutex>
#include <optional>
#include <utility>

#include <fmt/format.h>

#include "base/regex/regex.h"

namespace braid::schema {

struct Pattern::Compiled {
  explicit Compiled(std::string_view pattern) : text(pattern) {}
  const regex::Regex& expression() const {
    std::call_once(once, [this] { program.emplace(text); });
    return *program;
  }

  const std::string text;
  mutable std::once_flag once;
  mutable std::optional<regex::Regex> program;
};

Result<Pattern> Pattern::compile(std::string_view pattern) {
  BRAID_TRY(regex::compile_cost_us(pattern));
  auto compiled = std::make_shared<const Compiled>(pattern);
  if (!compiled->expression().program().ok()) {
    return Error(ErrorCode::type_error, fmt::format("not a regular expression that RE2 accepts: {}",
                                                    compiled->expression().program().error()));
  }
  return Pattern(std::move(compiled));
}

Pattern Pattern::deferred(std::string_view pattern) {
  return Pattern(std::make_shared<const Compiled>(pattern));
}

bool Pattern::matches(std::string_view text) const { return *matches(text, {}); }

Result<bool> Pattern::matches(std::string_view text, const regex::Poll& poll) const {
  return compiled_->expression().find(text, 0, {}, poll);
}

std::uint64_t Pattern::compile_cost_us() const {
  const int instructions = compiled_->expression().program().ProgramSize();
  return *regex::compile_cost_us(text()) + static_cast<std::uint64_t>(instructions);
}

const std::string& Pattern::text() const { return compiled_->text; }

}  // namespace braid::schema
