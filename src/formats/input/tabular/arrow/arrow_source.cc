// SPDX-License-Identifier: Apache-2.0
#include "formats/input/tabular/arrow/arrow_source.h"

#include <algorithm>
#include <map>
#include <utility>

#include <wire_generated.h>

#include "base/columns/arrow/ipc_frame.h"
#include "formats/input/tabular/arrow/batch_source.h"
#include "formats/input/tabular/arrow/ipc_batch.h"
#include "formats/input/tabular/arrow/ipc_messages.h"
#include "formats/input/tabular/arrow/ipc_schema.h"
#include "formats/input/tabular/mapping/cells.h"

namespace braid::tabular {
namespace arrow {
namespace wire = columnar::arrow::wire;
namespace {

using columnar::arrow::MessageView;

class IpcReader final : public BatchReader {
 public:
  IpcReader(columnar::arrow::Buffer bytes, std::uint64_t memory_bytes)
      : bytes_(std::move(bytes)), messages_(bytes_), memory_bytes_(memory_bytes) {}
  IpcReader(IpcMessages messages, std::uint64_t memory_bytes)
      : messages_(std::move(messages)), memory_bytes_(memory_bytes) {}

  Status read_fields() {
    if (bytes_.bytes().starts_with("FEA1"))
      return Error(ErrorCode::unsupported,
                   "Feather version 1 cannot be loaded; write the file as version 2");
    if (bytes_.bytes().starts_with(columnar::arrow::kFileMagic)) {
      auto footer = columnar::arrow::read_footer(bytes_);
      if (!footer) return invalid_file("Arrow", "it is truncated, or its footer is damaged");
      footer_ = *std::move(footer);
      return use_schema(footer_.footer->schema());
    }
    BRAID_ASSIGN(const MessageView view, messages_.next());
    return use_schema(view.message != nullptr ? view.message->header_as_Schema() : nullptr);
  }

  const std::vector<Field>& fields() const override { return fields_; }
  const std::string& pandas_metadata() const override { return pandas_metadata_; }

  Status start(const std::vector<bool>& is_needed) override {
    is_needed_ = is_needed;
    for (std::size_t i = 0; i < fields_.size(); ++i) {
      if (is_needed[i]) BRAID_TRY(register_dictionaries(fields_[i]));
    }
    if (footer_.footer == nullptr) return Unit{};
    wire::Block block;
    for (std::size_t i = 0; copy_element(footer_.footer->dictionaries(), i, block); ++i) {
      BRAID_ASSIGN(const MessageView view, message_of(block));
      BRAID_TRY(read_dictionary(view));
    }
    return Unit{};
  }

  Result<std::shared_ptr<const Batch>> next() override {
    BRAID_ASSIGN(const MessageView view,
                 footer_.footer != nullptr ? next_in_file() : next_in_stream());
    if (view.message == nullptr) return std::shared_ptr<const Batch>();
    return read_batch({view.message->header_as_RecordBatch(), view.body}, fields_, is_needed_,
                      dictionaries_, memory_bytes_);
  }

 private:
  Status use_schema(const wire::Schema* schema) {
    BRAID_ASSIGN(fields_, read_schema(schema));
    if (schema->custom_metadata() == nullptr) return Unit{};
    for (const wire::KeyValue* pair : *schema->custom_metadata()) {
      if (flatbuffers::GetStringView(pair->key()) != "pandas") continue;
      pandas_metadata_ = flatbuffers::GetString(pair->value());
      break;
    }
    return Unit{};
  }

  Result<MessageView> message_of(const wire::Block& block) const {
    auto view = message_at(bytes_, static_cast<std::uint64_t>(block.offset()));
    if (view && view->message == nullptr) return invalid_file("Arrow", "its footer is damaged");
    return view;
  }

  Result<MessageView> next_in_file() {
    wire::Block block;
    if (!copy_element(footer_.footer->record_batches(), position_++, block)) return MessageView();
    return message_of(block);
  }

  Result<MessageView> next_in_stream() {
    for (;;) {
      BRAID_ASSIGN(MessageView view, messages_.next());
      if (view.message == nullptr || view.message->header_as_DictionaryBatch() == nullptr)
        return view;
      BRAID_TRY(read_dictionary(view));
    }
  }

  Status register_dictionaries(const Field& field) {
    if (field.kind == Kind::kDictionary &&
        !value_fields_.emplace(field.dictionary_id, &field.children[1]).second)
      return Error(ErrorCode::unsupported,
                   "`" + field.name +
                       "` shares its Arrow dictionary with another column; write it without a "
                       "dictionary, or use <skip_column>"_refs);
    for (const Field& child : field.children) BRAID_TRY(register_dictionaries(child));
    return Unit{};
  }

  Status read_dictionary(const MessageView& view) {
    const wire::DictionaryBatch* const header = view.message->header_as_DictionaryBatch();
    if (header == nullptr) return invalid_file("Arrow", "a dictionary is missing");
    const auto field = value_fields_.find(header->id());
    if (field == value_fields_.end()) return Unit{};
    std::shared_ptr<const Dictionary>& current = dictionaries_[header->id()];
    Dictionary parts;
    if (current && header->is_delta()) {
      parts = *current;
    } else if (current) {
      for (const DictionaryPart& part : *current) memory_bytes_ += part.values->allocated_bytes;
    }
    DictionaryPart added;
    if (!parts.empty())
      added.first_index = parts.back().first_index + parts.back().values->row_count;
    BRAID_ASSIGN(added.values, read_batch({header->data(), view.body}, {field->second, 1}, {true},
                                          dictionaries_, memory_bytes_));
    memory_bytes_ -= added.values->allocated_bytes;
    parts.push_back(std::move(added));
    current = std::make_shared<const Dictionary>(std::move(parts));
    return Unit{};
  }

  /// Empty for a stream that is read as it arrives.
  columnar::arrow::Buffer bytes_;
  IpcMessages messages_;
  /// What the dictionaries leave for a batch.
  std::uint64_t memory_bytes_;
  columnar::arrow::FooterView footer_;
  /// The number of the next batch of a file.
  std::uint64_t position_ = 0;
  std::vector<Field> fields_;
  std::string pandas_metadata_;
  std::vector<bool> is_needed_;
  std::map<std::int64_t, const Field*> value_fields_;
  Dictionaries dictionaries_;
};

Result<std::unique_ptr<TableSource>> open_ipc(std::unique_ptr<IpcReader> reader,
                                              const Input& input) {
  if (const Status read = reader->read_fields(); !read)
    return naming_file(read.error(), input.name);
  return source_of(std::move(reader), input);
}

}  // namespace
}  // namespace arrow

Result<std::unique_ptr<TableSource>> open_arrow(env::Env& env, const Input& input) {
  // The chunks that are being decoded keep several messages in memory.
  constexpr std::uint64_t kMessagesHeld = 4;
  constexpr std::uint64_t kMessageBytesMax = std::uint64_t{8} << 20U;
  Lookahead head(input.bytes);
  if (input.path.empty()) BRAID_TRY(head.fill(1));
  if (head.text().starts_with('\xFF')) {
    arrow::IpcMessages messages(env, std::move(head),
                                std::min(input.memory_bytes / kMessagesHeld, kMessageBytesMax));
    return arrow::open_ipc(
        std::make_unique<arrow::IpcReader>(std::move(messages), input.memory_bytes), input);
  }
  Input whole = input;
  whole.bytes = std::move(head).into_source();
  BRAID_ASSIGN(columnar::arrow::Buffer bytes, arrow::mapped_bytes(env, whole));
  return open_arrow_buffer(std::move(bytes), input);
}

Result<std::unique_ptr<TableSource>> open_arrow_buffer(columnar::arrow::Buffer bytes,
                                                       const Input& input) {
  return arrow::open_ipc(std::make_unique<arrow::IpcReader>(std::move(bytes), input.memory_bytes),
                         input);
}

}  // namespace braid::tabular
