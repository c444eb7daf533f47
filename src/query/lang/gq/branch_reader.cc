// SPDX-License-Identifier: Apache-2.0
#include "query/lang/gq/branch_reader.h"

#include <array>
#include <string>

#include "base/util/references.h"
#include "query/lang/gq/expression_lowerer.h"

namespace braid::gq {
namespace {

using BranchKind = syntax::BranchStatement::Kind;

Result<std::string> branch_name(TokenCursor& cursor) {
  if (cursor.is(TokenKind::identifier) || cursor.is(TokenKind::type_name) ||
      cursor.is(TokenKind::string)) {
    return cursor.take_name().text;
  }
  return cursor.unexpected("the name of a branch, as a word or in double quotes");
}

Result<BranchKind> branch_verb(TokenCursor& cursor) {
  if (cursor.take_word_if("create")) return BranchKind::create;
  if (cursor.take_word_if("delete")) return BranchKind::remove;
  if (cursor.take_word_if("list")) return BranchKind::list;
  if (cursor.take_word_if("diff")) return BranchKind::diff_into;
  if (!cursor.take_word_if("merge")) {
    return cursor.unexpected(R"("create", "delete", "diff", "list", "merge" or "merge-base")");
  }
  if (!cursor.take_if(TokenKind::minus)) return BranchKind::merge;
  if (cursor.take_word_if("base")) return BranchKind::merge_base;
  return cursor.unexpected("\"base\"");
}

Status branch_arguments(TokenCursor& cursor, syntax::BranchStatement& out) {
  BRAID_ASSIGN(out.name, branch_name(cursor));
  if (out.kind == BranchKind::remove) return Unit{};
  const bool creates = out.kind == BranchKind::create;
  if (out.kind == BranchKind::diff_into && cursor.take_word_if("to"))
    out.kind = BranchKind::diff_to;
  if (out.kind == BranchKind::diff_to || cursor.take_word_if(creates ? "from" : "into")) {
    if (creates && cursor.is(TokenKind::string, 1)) cursor.take_word_if("commit");
    BRAID_ASSIGN(out.other, branch_name(cursor));
  }
  if (out.kind != BranchKind::merge || !cursor.take_word_if("dry")) return Unit{};
  out.kind = BranchKind::plan_merge;
  if (cursor.take_word_if("run")) return Unit{};
  return cursor.unexpected("\"run\"");
}

}  // namespace

Result<syntax::BranchStatement> read_branch_statement(TokenCursor& cursor) {
  cursor.take();
  syntax::BranchStatement out;
  BRAID_ASSIGN(out.kind, branch_verb(cursor));
  if (out.kind != BranchKind::list) BRAID_TRY(branch_arguments(cursor, out));
  BRAID_TRY(refuse_other_statement(cursor));
  cursor.take_if(TokenKind::semicolon);
  if (cursor.is(TokenKind::end)) return out;
  const bool is_in_name =
      cursor.is(TokenKind::minus) || cursor.is(TokenKind::slash) || cursor.is(TokenKind::dot);
  return cursor.unexpected("the end of the text")
      .with("remedy", is_in_name ? "put a name with punctuation in double quotes"
                                 : "a branch statement must be alone in its text");
}

Status refuse_other_statement(const TokenCursor& cursor) {
  struct Construct {
    const char* first;
    /// nullptr: any word.
    const char* second;
    const char* name;
    const char* remedy;
  };
  constexpr const char* kUseBranch = "make the change on a branch, and merge the branch";
  constexpr const char* kUseOptions = "use the options of the command or of the API call";
  static constexpr std::array<Construct, 9> kConstructs{{
      {"as", "commit", "proposals", kUseBranch},
      {"as", "unattached", "proposals", kUseBranch},
      {"commit", "publish", "proposals", kUseBranch},
      {"commit", "drop", "proposals", kUseBranch},
      {"load", "csv", "load csv", "convert the rows to JSON Lines, and use <@load>"_refs},
      {"set", nullptr, "settings", kUseOptions},
      {"reset", nullptr, "settings", kUseOptions},
      {"show", "all", "settings", kUseOptions},
      {"explain", "query", "explain query", "write explain directly before match"},
  }};
  for (const auto& [first, second, name, remedy] : kConstructs) {
    if (!cursor.is_word(first) || !cursor.is(TokenKind::identifier, 1)) continue;
    if (second != nullptr && !cursor.is_word(second, 1)) continue;
    return unsupported(name, cursor.peek().span).with("remedy", remedy);
  }
  return Unit{};
}

}  // namespace braid::gq
