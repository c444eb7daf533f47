// SPDX-License-Identifier: Apache-2.0
#include "engine/operations/load_inputs.h"

#include <algorithm>
#include <utility>

#include "base/util/ascii.h"
#include "base/util/error_reason.h"
#include "engine/operations/text/text.h"

namespace braid::ops {

class LoadInputs::NamedRejects final : public Rejects {
 public:
  NamedRejects(LoadInputs& inputs, std::unique_ptr<Rejects> outer)
      : inputs_(inputs), outer_(std::move(outer)) {}

  Status add(const BadRow& row) override {
    inputs_.has_rejected_rows_ = true;
    return outer_->add({inputs_.with_own_name(row.error), row.source, row.text, row.header});
  }
  void sync() override { outer_->sync(); }
  void finish(const Call& call) override { outer_->finish(call); }

 private:
  LoadInputs& inputs_;
  std::unique_ptr<Rejects> outer_;
};

Status LoadInputs::keep(const std::string& path) {
  constexpr std::size_t kBufferBytesMax = std::size_t{256} << 10U;
  // Further inputs share one copy, so that a load cannot use up the descriptors.
  constexpr std::size_t kSeparateCopiesMax = 16;
  if (kept_.contains(path)) return Unit{};
  const LoadSource source = outer_.stream_input(path);
  Kept& kept = kept_[path];
  kept.name = source.name;
  if (!source.path.empty()) return Unit{};
  if (copy_count_++ <= kSeparateCopiesMax) {
    last_copy_ =
        std::make_shared<env::Spool>(kBufferBytesMax, std::make_shared<env::SpaceCharge>());
  }
  kept.begin = last_copy_->size();
  BRAID_TRY(last_copy_->append_all([&](char* out, std::size_t size) -> Result<std::size_t> {
    const auto& cancellation = arguments().cancellation;
    if (cancellation && cancellation->is_cancelled())
      return Error(ErrorCode::cancelled, "the load was cancelled");
    return source.read(out, size);
  }));
  kept.copy = last_copy_;
  kept.end = last_copy_->size();
  if (copy_count_ > kSeparateCopiesMax || !last_copy_->file()) return Unit{};
  BRAID_TRY(last_copy_->flush());
  kept.path = last_copy_->file()->path();
  return Unit{};
}

std::string LoadInputs::name_of(const std::string& path) const {
  const auto kept = kept_.find(path);
  return kept == kept_.end() ? path : kept->second.name;
}

void LoadInputs::hide_name(const std::string& path) {
  hidden_name_ = well_formed(name_of(path));
  rename(path, std::string(kUnnamedInput));
}

std::string LoadInputs::with_own_name(std::string text) const {
  if (hidden_name_.empty()) return text;
  return base::replace_all(std::move(text), kUnnamedInput, hidden_name_);
}

Error LoadInputs::with_own_name(const Error& error) const {
  if (hidden_name_.empty()) return error;
  std::vector<Error::Detail> details = error.details();
  for (Error::Detail& detail : details)
    detail.second = with_own_name(base::marked_text(error, detail.second));
  return base::rewritten(error, with_own_name(base::marked_text(error, error.message())),
                         std::move(details));
}

LoadSource LoadInputs::stream_input(const std::string& path) {
  const auto kept = kept_.find(path);
  LoadSource source;
  if (kept == kept_.end() || kept->second.copy == nullptr) {
    source = outer_.stream_input(path);
  } else {
    source.name = kept->second.name;
    source.path = kept->second.path;
    source.read = [rest = kept->second](char* out, std::size_t size) mutable {
      return rest.copy->read(rest.begin, out, std::min<std::uint64_t>(size, rest.end - rest.begin));
    };
  }
  if (const auto name = names_.find(path); name != names_.end()) source.name = name->second;
  return source;
}

Result<std::unique_ptr<Rejects>> LoadInputs::open_rejects(const std::string& name,
                                                          const std::vector<std::string>& inputs) {
  BRAID_ASSIGN(std::unique_ptr<Rejects> rejects, outer_.open_rejects(name, inputs));
  return std::unique_ptr<Rejects>(std::make_unique<NamedRejects>(*this, std::move(rejects)));
}

void LoadInputs::notify(const Notice& notice) const {
  Notice named{notice.value, with_own_name(notice.text)};
  for (Value& member : named.value.values) {
    if (const auto* const text = member.as<std::string>()) member = with_own_name(*text);
  }
  outer_.notify(named);
}

}  // namespace braid::ops
