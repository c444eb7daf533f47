// SPDX-License-Identifier: Apache-2.0
#include "merge/merge_session.h"

#include <utility>

#include "columnar/fields.h"
#include "domain/merge/merge_domain.h"

namespace braid::merge {
namespace {

using Choice = ConflictResolution::Choice;

// A resolution is stored under its conflict's id as "ours", "theirs", or a list of one value.
Value::Object session_fields(const MergeSession& session) {
  Value::Object fields =
      columnar::make_fields({{"source", session.source}, {"delete_source", session.delete_source}});
  for (const auto& [id, resolution] : session.resolutions) {
    fields.names.push_back(id);
    if (resolution.choice == Choice::kValue) {
      fields.values.emplace_back(Value::List{resolution.value});
    } else {
      fields.values.emplace_back(resolution.choice == Choice::kOurs ? "ours" : "theirs");
    }
  }
  return fields;
}

}  // namespace

Result<std::optional<MergeSession>> find_session(const history::CommitView& target) {
  BRAID_ASSIGN(
      const Value::Object fields,
      domain::merge_state(target.root->view(), target.root->position, target.branch.incarnation));
  const std::string* const source = columnar::find_field_as<std::string>(fields, "source");
  const bool* const delete_source = columnar::find_field_as<bool>(fields, "delete_source");
  if (source == nullptr || delete_source == nullptr) return std::optional<MergeSession>();
  MergeSession session{*source, *delete_source};
  for (std::size_t i = 0; i < fields.names.size(); ++i) {
    const std::string& id = fields.names[i];
    const Value& stored = fields.values[i];
    if (id == "source" || id == "delete_source") continue;
    const auto* const list = stored.as<Value::List>();
    if (list != nullptr && list->size() == 1) {
      session.resolutions[id] = {id, Choice::kValue, list->front()};
    } else {
      session.resolutions[id] = {id, stored == Value("theirs") ? Choice::kTheirs : Choice::kOurs};
    }
  }
  return std::optional(std::move(session));
}

DomainRequest store_session(const history::CommitView& target, const MergeSession& session) {
  return domain::set_merge_state(target.branch.incarnation, session_fields(session));
}

DomainRequest remove_session(const history::CommitView& target, const MergeSession& session) {
  Value::Object fields = session_fields(session);
  for (Value& value : fields.values) value = Value();
  return domain::set_merge_state(target.branch.incarnation, std::move(fields));
}

}  // namespace braid::merge
