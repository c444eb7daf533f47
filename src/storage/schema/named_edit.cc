// SPDX-License-Identifier: Apache-2.0
#include "storage/schema/named_edit.h"

#include <algorithm>

#include <fmt/format.h>

#include "base/util/hash.h"
#include "base/util/warnings.h"
#include "storage/schema/bindings.h"
#include "storage/schema/load_declaration.h"
#include "storage/schema/named_rules.h"
#include "storage/schema/named_syntax.h"
#include "storage/schema/vector_models.h"

namespace braid::schema {
namespace {

bool has_same_subject(const NamedDeclaration& a, const NamedDeclaration& b) {
  return a.is_edge == b.is_edge && std::ranges::is_permutation(a.labels, b.labels) &&
         a.properties == b.properties;
}

/// Whether `present` makes `wanted` redundant. The settings of an index are not compared.
bool provides(const NamedDeclaration& present, const NamedDeclaration& wanted) {
  return has_same_subject(present, wanted) &&
         ((present.kind == wanted.kind && present.types == wanted.types &&
           present.rule == wanted.rule) ||
          (present.is_unique() && wanted.kind == NamedDeclaration::Kind::range));
}

bool excludes(const NamedDeclaration& present, const NamedDeclaration& wanted) {
  return has_same_subject(present, wanted) &&
         (present.kind == wanted.kind || (present.is_unique() && wanted.is_unique()));
}

/// The reasons are the last parts of Neo4j's status codes.
Error already_declared(const NamedDeclaration& present, const NamedDeclaration& wanted) {
  std::string reason = present.is_constraint() ? "Constraint" : "Index";
  if (present.name == wanted.name)
    reason = provides(present, wanted) ? "EquivalentSchemaRule" : reason + "WithName";
  return Error(ErrorCode::already_exists, fmt::format("`{}` already exists", print(present)))
      .with("name", present.name)
      .with("reason", reason + "AlreadyExists")
      .with("remedy",
            provides(present, wanted) ? "add IF NOT EXISTS, or drop it first" : "drop it first");
}

/// All declarations that have the name or the subject of `wanted`, and possibly others. `base` is
/// null unless the document begins with its declarations.
std::vector<const NamedDeclaration*> possible_rivals(const Schema* base, const Document& document,
                                                     const NamedDeclaration& wanted) {
  std::vector<const NamedDeclaration*> found;
  std::size_t next = 0;
  if (base != nullptr) {
    if (const NamedDeclaration* const namesake = base->named(wanted.name)) return {namesake};
    found = base->named_like(wanted);
    next = base->document().named.size();
  }
  for (; next < document.named.size(); ++next) found.push_back(&document.named[next]);
  return found;
}

Status create_named(const Schema* base, Document& document, const NamedEdit& edit,
                    std::vector<Warning>& warnings) {
  const NamedDeclaration& wanted = edit.declaration;
  BRAID_TRY(check_named(wanted));
  const NamedDeclaration* found = nullptr;
  const NamedDeclaration* rival = nullptr;
  for (const NamedDeclaration* const candidate : possible_rivals(base, document, wanted)) {
    const NamedDeclaration& one = *candidate;
    if (one.name == wanted.name) found = &one;
    if (found != nullptr || !has_same_subject(one, wanted)) continue;
    if (provides(one, wanted)) found = &one;
    if (rival == nullptr && excludes(one, wanted)) rival = &one;
  }
  if (found != nullptr) {
    // An index cannot stand in for a constraint. Creating a range index again is never an error.
    const bool is_skipped =
        edit.creates_range_index() ||
        (edit.is_conditional && (found->is_constraint() || !wanted.is_constraint()));
    if (!is_skipped) return already_declared(*found, wanted);
    if (!edit.is_conditional || without_record(*found) != wanted)
      warnings.push_back(
          base::note("already_declared",
                     fmt::format("nothing was created: `{}` already exists", print(*found))));
    return Unit{};
  }
  if (rival != nullptr) return already_declared(*rival, wanted);
  document.named.push_back(wanted);
  return Unit{};
}

/// The plan keeps the key, by which loads find their rows. Returns false if no key has the name.
bool drop_planned_key(const Schema& base, Document& document, const std::string& name) {
  for (std::size_t i = 0; i < document.named.size(); ++i) {
    if (!has_unique_key(&document.named[i])) continue;
    NamedDeclaration plan = document.named[i];
    const NodeKind* const kind = base.bindings().find(plan.labels.front());
    if (kind == nullptr || !kind->is_unique || key_constraint_name(kind->label) != name) continue;
    LoadClause dropped{"not_unique", find_clause(&plan, "key")->arguments};
    std::erase_if(plan.clauses, [&](const LoadClause& each) { return each.word == dropped.word; });
    add_clause(plan, std::move(dropped));
    document.named.erase(i);
    document.named.push_back(std::move(plan));
    return true;
  }
  return false;
}

Status drop_named(const Schema& base, Document& document, const NamedEdit& edit) {
  const bool is_constraint = edit.action == NamedEdit::Action::drop_constraint;
  const std::string& name = edit.declaration.name;
  const auto found = std::ranges::find(document.named, name, &NamedDeclaration::name);
  const bool exists = found != document.named.end() && !found->is_plan();
  if (exists && found->is_constraint() == is_constraint) {
    document.named.erase(found.index());
    return Unit{};
  }
  if (is_constraint && drop_planned_key(base, document, name)) return Unit{};
  const char* const reason = is_constraint ? "ConstraintDropFailed" : "IndexDropFailed";
  if (exists && found->is_unique()) {
    return Error(ErrorCode::bad_request,
                 fmt::format("the index `{}` belongs to a constraint", name),
                 {{"name", name}, {"reason", reason}, {"remedy", "use DROP CONSTRAINT"}});
  }
  if (edit.is_conditional) return Unit{};
  return Error(ErrorCode::not_found,
               fmt::format("there is no {} `{}`", is_constraint ? "constraint" : "index", name),
               {{"name", name},
                {"reason", reason},
                {"remedy", fmt::format("add IF EXISTS, or list the names with SHOW {}",
                                       is_constraint ? "CONSTRAINTS" : "INDEXES")}});
}

}  // namespace

std::string generated_name(NamedDeclaration declaration) {
  declaration.name.clear();
  return fmt::format("{}_{:012x}", declaration.is_constraint() ? "constraint" : "index",
                     base::xxh3_128(print(declaration)).low >> 16U);
}

Result<std::vector<Warning>> apply_edits(const Schema& base, Document& document,
                                         std::span<const NamedEdit> edits) {
  std::vector<Warning> warnings;
  bool has_dropped = false;
  for (const NamedEdit& edit : edits) {
    has_dropped = has_dropped || edit.action != NamedEdit::Action::create;
    if (edit.action == NamedEdit::Action::create) {
      BRAID_TRY(create_named(has_dropped ? nullptr : &base, document, edit, warnings));
    } else if (edit.action == NamedEdit::Action::drop_all_indexes) {
      for (std::size_t i = document.named.size(); i-- > 0;) {
        if (!document.named[i].is_constraint() && !document.named[i].is_plan())
          document.named.erase(i);
      }
    } else {
      BRAID_TRY(drop_named(base, document, edit));
    }
  }
  return warnings;
}

}  // namespace braid::schema
