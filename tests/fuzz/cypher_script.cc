// SPDX-License-Identifier: Apache-2.0
// The statements of a script lie within it in order, and do not depend on how its lines arrive.
// Trimming keeps the tokens, and the error of a statement lies within the text that was sent.
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/util/assert.h"
#include "engine/statements/language.h"
#include "engine/statements/request_digest.h"
#include "engine/statements/script.h"
#include "engine/statements/script_scanner.h"
#include "query/lang/cypher/lexer.h"

namespace braid::fuzz {
namespace {

using braid::Language;
namespace engine = braid::engine;

void check_scanner(std::string_view text, Language language) {
  engine::ScriptScanner whole(language);
  whole.scan(text);
  std::uint64_t end = 0;
  for (const braid::SourceSpan& statement : whole.statements()) {
    BRAID_ASSERT(statement.length > 0 && statement.byte >= end);
    end = statement.byte + statement.length;
  }
  engine::ScriptScanner by_line(language);
  for (std::size_t i = 0; i < text.size(); ++i) {
    if (text[i] == '\n' || i + 1 == text.size()) by_line.scan(text.substr(0, i + 1));
  }
  BRAID_ASSERT(end <= text.size() && by_line.statements() == whole.statements());
}

void check_script(const engine::SentText& sent) {
  const auto check_error = [&](const braid::Error& error) {
    BRAID_ASSERT(!error.span() || error.span()->byte <= sent.text.size());
  };
  const auto script = engine::Script::of(sent, {{"a", 1}});
  if (!script) return check_error(script.error());
  for (std::size_t i = 0; i < script->size(); ++i) {
    if (const auto writes = script->writes(i); !writes)
      check_error(script->placed(writes.error(), i));
    std::string storage;
    BRAID_ASSERT(engine::identified(script->statement(i), storage).digested.has_value());
  }
}

std::vector<std::string> cypher_words(std::string_view text) {
  std::vector<std::string> words;
  const auto tokens = braid::cypher::tokenize(text);
  if (!tokens) return words;
  for (const braid::cypher::Token& token : *tokens) {
    if (!token.is(";")) words.push_back(token.text);
  }
  return words;
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  for (const std::string_view name : engine::kLanguageNames) {
    check_scanner(text, *engine::language_named(name));
    check_script({text, {}, engine::language_named(name)});
  }
  for (const Language usual : {Language::kGq, Language::kCypher})
    check_script({.text = text, .usual = usual});
  const std::vector<std::string> words = cypher_words(text);
  BRAID_ASSERT(words.empty() || words == cypher_words(engine::trimmed(text, Language::kCypher)));
  return 0;
}

}  // namespace braid::fuzz
