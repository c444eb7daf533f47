// SPDX-License-Identifier: Apache-2.0
#include "engine/admin/erase/erased_jobs.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "base/util/ascii.h"
#include "base/value/fields.h"
#include "base/value/value_text.h"
#include "storage/schema/evolution.h"
#include "storage/state/keys.h"
#include "storage/table/schemaless_row.h"
#include "txn/commit/effect_secret.h"

namespace braid::engine {
namespace {

constexpr const char* kErasedText = "[erased]";

bool splits_word(std::string_view text, std::size_t at) {
  return at > 0 && at < text.size() && base::is_alphanumeric(text[at - 1]) &&
         base::is_alphanumeric(text[at]);
}

using TextVisitor = std::function<void(const std::string&)>;

void visit_value_texts(const Value& value, const TextVisitor& visit) {
  if (const auto* const text = value.as<std::string>()) visit(*text);
  if (const auto* const date = value.as<Date>()) visit(columnar::to_text(*date));
  if (const auto* const time = value.as<DateTime>()) visit(columnar::to_text(*time));
  const auto* const object = value.as<Value::Object>();
  const Value::List* const members = object != nullptr ? &object->values : value.as<Value::List>();
  if (members == nullptr) return;
  for (const Value& member : *members) visit_value_texts(member, visit);
}

/// Visits the strings, dates and times among the properties. Labels are not values.
void visit_row_texts(const table::RowImage& row, bool is_schemaless, const TextVisitor& visit) {
  for (const Value& value : is_schemaless ? table::schemaless_properties(row).values : row.values)
    visit_value_texts(value, visit);
}

Status visit_erased_versions(const history::Store& store, const manifest::Root& root,
                             const ErasedEntity& entity, const RowVersionVisitor& visit) {
  BRAID_TRY(store.log.read(store.log.first(), root.position, [&](const log::Record& record) {
    return visit_logged_rows(root, record, [&](TableId table, const table::RowImage& row) {
      if (entity.has(table, row.id)) visit(table, row);
    });
  }));
  for (const AffectedFile& file : entity.files) {
    BRAID_ASSIGN(const auto rows, store.fragments.fragment(*file.pin, file.type, file.is_edge));
    for (const std::string& id : entity.rows.at(file.pin->table)) {
      if (!file.pin->may_have(id)) continue;
      BRAID_ASSIGN(const auto place, rows->find(id));
      if (!place) continue;
      BRAID_ASSIGN(const table::FragmentRow found, rows->read(*place));
      visit(file.pin->table, found.row);
    }
  }
  return Unit{};
}

/// Removes the values that a remaining row of the same tables has at the head of a branch.
Status drop_shared_values(const history::Store& store, const ErasedEntity& entity,
                          std::set<std::string>& values) {
  const auto root = store.roots.get();
  for (const manifest::Branch* const branch : root->branches.list()) {
    const table::Image image = history::image_of(store, root, *branch);
    for (const auto& erased : entity.rows) {
      const schema::RecordType* const type = table::type_of(image.schema(), erased.first);
      if (values.empty() || type == nullptr || erased.second.empty()) continue;
      BRAID_TRY(image.scan(type->id, [&](const table::StoredRow& stored) -> Status {
        if (erased.second.contains(stored.row.id)) return Unit{};
        visit_row_texts(stored.row, type->is_schemaless,
                        [&](const std::string& text) { values.erase(text); });
        return Unit{};
      }));
    }
  }
  return Unit{};
}

/// `is_current`: no later version of the entry exists.
using JobEntryVisitor = std::function<void(std::string_view key, Position position, bool is_current,
                                           domain::JobRecord record)>;

Status visit_job_entries(const state::State& state, const JobEntryVisitor& visit) {
  std::string last_key;  // the newest version of an entry comes first
  const auto step = [&](std::string_view key, std::string_view stored) -> Status {
    BRAID_ASSIGN(const state::DomainEntryKey entry, state::decode_domain_entry_key(key));
    const bool is_current = std::exchange(last_key, entry.key) != entry.key;
    if (stored.empty() || commit::is_domain_tombstone(stored)) return Unit{};
    BRAID_ASSIGN(auto record, domain::job_of_entry(entry.key, stored.substr(1)));
    if (record) visit(key, entry.position, is_current, *std::move(record));
    return Unit{};
  };
  return visit_state(state, state::domain_prefix(job::kDomain), step);
}

/// False if cleanup has emptied the effect.
bool has_job_effect(const commit::DomainEffect& operation) {
  return operation.effect && !operation.effect->names.empty();
}

/// One record for each job and reason; the definition of a job does not change.
Result<std::vector<domain::JobRecord>> retained_jobs(const history::Store& store,
                                                     const manifest::Root& root) {
  std::vector<domain::JobRecord> jobs;
  std::set<std::pair<job::JobId, std::string>> seen;
  const auto add = [&](domain::JobRecord record) {
    if (!record.is_stub() && seen.emplace(record.id, record.reason).second)
      jobs.push_back(std::move(record));
  };
  BRAID_ASSIGN(const commit::DomainHead head, commit::domain_head(root.view(), job::kDomain));
  if (head.position == Position{}) return jobs;
  BRAID_TRY(visit_job_entries(
      *root.state,
      [&](std::string_view, Position, bool, domain::JobRecord record) { add(std::move(record)); }));
  const auto add_effects = [&](const log::Record& record) -> Status {
    for (const log::Section& section : record.sections) {
      if (section.tag != state::number_of(state::SectionTag::domain) || section.erased) continue;
      BRAID_ASSIGN(const auto effects, commit::decode_domain_section(section.body));
      for (const commit::DomainEffect& operation : effects.operations) {
        if (effects.domain != job::kDomain || !has_job_effect(operation)) continue;
        BRAID_ASSIGN(domain::JobRecord logged, domain::job_from_fields(*operation.effect));
        add(std::move(logged));
      }
    }
    return Unit{};
  };
  BRAID_TRY(store.log.read(store.log.first(), root.position, add_effects));
  return jobs;
}

}  // namespace

/// Redacts one job in place.
class ErasedJobs::Redactor {
 public:
  Redactor(const ErasedJobs& owner, domain::JobRecord& record) : owner_(owner), job_(record) {
    job::Definition& definition = record.definition;
    if (definition.algorithm.empty()) {
      if (occurs_in(definition.external)) definition.external = kErasedText;
      definition.options = redacted(definition.options);
    } else {
      redact_source(definition.options);
    }
    changed_definition_ = !hits_.empty();
    if (occurs_in(record.reason)) record.reason = kErasedText;
  }

  /// Empty if the job is unchanged.
  const std::set<TableRow>& hits() const { return hits_; }
  bool changed_definition() const { return changed_definition_; }

 private:
  bool reads(TableId id) const {
    const Table& table = owner_.tables_.at(id);
    const auto& selected = table.is_edge ? job_.definition.edges : job_.definition.types;
    return table.is_schemaless || selected.empty() ||
           std::ranges::any_of(selected,
                               [&](const auto& name) { return table.names.contains(name); });
  }

  /// A number is too common to identify a row of a type that the job does not read.
  bool matches(std::string_view text) {
    const auto found = owner_.texts_.find(text);
    if (found == owner_.texts_.end()) return false;
    const bool is_number = text.find_first_not_of("0123456789.-") == std::string_view::npos;
    bool is_hit = false;
    for (const TableId table : found->second) {
      if (is_number && !reads(table)) continue;
      hits_.emplace(table, text);
      is_hit = true;
    }
    return is_hit;
  }

  bool occurs_in(std::string_view text) {
    if (text == kErasedText) return false;
    bool is_hit = false;
    for (std::size_t begin = 0; begin < text.size(); ++begin) {
      if (splits_word(text, begin)) continue;
      for (const std::size_t size : owner_.text_sizes_) {
        if (size > text.size() - begin) break;
        if (!splits_word(text, begin + size) && matches(text.substr(begin, size))) is_hit = true;
      }
    }
    return is_hit;
  }

  Value::Object redacted(const Value::Object& object) {
    Value::Object kept;
    for (std::size_t i = 0; i < object.names.size(); ++i) {
      if (occurs_in(object.names[i])) continue;
      columnar::append_field(kept, object.names[i], redacted(object.values[i]));
    }
    return kept;
  }

  Value redacted(const Value& value) {
    if (const auto* const object = value.as<Value::Object>())
      return Value::tagged(value.tag(), redacted(*object));
    if (const auto* const list = value.as<Value::List>()) {
      Value::List kept;
      for (const Value& element : *list) kept.push_back(redacted(element));
      return kept;
    }
    if (value.is_null() || value.is<bool>()) return value;
    bool is_hit = false;
    if (const auto* const blob = value.as<Blob>()) {
      is_hit = occurs_in(blob->bytes);
    } else if (value.is<std::string>() || value.is<Date>() || value.is<DateTime>()) {
      visit_value_texts(value, [&](const std::string& text) { is_hit = occurs_in(text); });
    } else {
      std::string number;
      columnar::append_json(number, value);
      is_hit = matches(number);
    }
    return is_hit ? Value(kErasedText) : value;
  }

  /// No other option of an algorithm refers to a row.
  void redact_source(Value::Object& options) {
    const auto name = std::ranges::find(options.names, "source");
    if (name == options.names.end()) return;
    Value& value = options.values[static_cast<std::size_t>(name - options.names.begin())];
    const auto* const source = value.as<std::string>();
    if (source == nullptr) return;
    for (const auto& [table, ids] : owner_.sources_) {
      if (!reads(table)) continue;
      if (ids.contains(*source)) hits_.emplace(table, *source);
      for (const std::string& type : owner_.tables_.at(table).names) {
        if (!source->starts_with(type + ':')) continue;
        const std::string id = source->substr(type.size() + 1);
        if (ids.contains(id)) hits_.emplace(table, id);
      }
    }
    if (!hits_.empty()) value = kErasedText;
  }

  const ErasedJobs& owner_;
  const domain::JobRecord& job_;
  std::set<TableRow> hits_;
  bool changed_definition_ = false;
};

Result<ErasedJobs> ErasedJobs::find(const history::Store& store, const manifest::Root& root,
                                    const ErasedEntity& entity, std::span<const NamedRow> names) {
  ErasedJobs found;
  BRAID_ASSIGN(const std::vector<domain::JobRecord> jobs, retained_jobs(store, root));
  if (jobs.empty()) return found;
  for (const auto& [position, version] : root.catalogs->versions()) {
    for (const schema::TypeRef type : schema::types_of(version->catalog->schema())) {
      Table& table = found.tables_[type->id];
      table.names.insert(type->name);
      table.is_edge = type.is_edge;
      table.is_schemaless = type->is_schemaless;
    }
  }
  // The row itself may be gone already.
  for (const NamedRow& name : names) {
    for (const auto& [table, id] : name.candidates) {
      found.add_text(table, id);
      if (name.is_key) found.add_text(table, name.written.id);
      if (!name.written.is_edge) found.sources_[table].insert(id);
    }
  }
  for (const auto& [table, ids] : entity.rows) {
    for (const std::string& id : ids) found.add_text(table, id);
  }
  const auto has_free_text = [](const domain::JobRecord& one) {
    return !one.definition.external.empty() || !one.reason.empty();
  };
  if (std::ranges::any_of(jobs, has_free_text))
    BRAID_TRY(found.add_values(store, root, entity, jobs));
  found.search(jobs);
  return found;
}

void ErasedJobs::add_text(TableId table, const std::string& text) {
  if (text.empty() || text.size() > job::kDefinitionBytesMax) return;
  texts_[text].insert(table);
  text_sizes_.insert(text.size());
}

Status ErasedJobs::add_values(const history::Store& store, const manifest::Root& root,
                              const ErasedEntity& entity,
                              const std::vector<domain::JobRecord>& jobs) {
  ErasedJobs all;
  all.tables_ = tables_;
  BRAID_TRY(visit_erased_versions(store, root, entity, [&](TableId id, const table::RowImage& row) {
    visit_row_texts(row, tables_.at(id).is_schemaless,
                    [&](const std::string& text) { all.add_text(id, text); });
  }));
  all.search(jobs);
  std::set<std::string> values;
  for (const TableRow& held : all.mentioned_) {
    if (!texts_.contains(held.second)) values.insert(held.second);
  }
  BRAID_TRY(drop_shared_values(store, entity, values));
  for (const auto& [table, text] : all.mentioned_) {
    if (values.contains(text)) add_text(table, text);
  }
  return Unit{};
}

void ErasedJobs::search(const std::vector<domain::JobRecord>& jobs) {
  for (domain::JobRecord record : jobs) {
    const Redactor redactor(*this, record);
    if (redactor.hits().empty()) continue;
    ids_.insert(record.id);
    mentioned_.insert(redactor.hits().begin(), redactor.hits().end());
  }
}

Status ErasedJobs::redact(commit::DomainSection& section) const {
  for (commit::DomainEffect& operation : section.operations) {
    if (!has_job_effect(operation)) continue;
    BRAID_ASSIGN(domain::JobRecord record, domain::job_from_fields(*operation.effect));
    if (!ids_.contains(record.id) || Redactor(*this, record).hits().empty()) continue;
    Value::Object effect = domain::job_fields(record);
    if (const Value* const secret = columnar::find_field(*operation.effect, commit::kSecretField))
      columnar::append_field(effect, commit::kSecretField, *secret);
    operation.effect = std::move(effect);
  }
  return Unit{};
}

Status ErasedJobs::append_writes(const state::State& state,
                                 std::vector<state::StateWrite>& writes) const {
  if (ids_.empty()) return Unit{};
  std::map<std::string, std::optional<std::string>> entries;
  const auto replace = [&](std::string_view key, Position position, bool is_current,
                           domain::JobRecord record) {
    if (!ids_.contains(record.id)) return;
    const Redactor redactor(*this, record);
    if (redactor.hits().empty()) return;
    // A rewritten earlier version would hide the current one until the state store has applied it.
    entries[std::string(key)] = std::nullopt;
    if (!is_current) return;
    if (redactor.changed_definition() && !has_ended(record.state)) {
      record.state = job::State::kCancelled;
      record.lease_until_ms = 0;
      record.reason = kErasedText;
    }
    std::vector<state::StateWrite> current;
    commit::DomainWrites out(job::kDomain, position, current);
    domain::put_job(out, record, nullptr);
    for (state::StateWrite& write : current) entries[write.key] = std::move(write.value);
  };
  BRAID_TRY(visit_job_entries(state, replace));
  for (auto& [key, value] : entries) writes.push_back({key, std::move(value)});
  return Unit{};
}

}  // namespace braid::engine
