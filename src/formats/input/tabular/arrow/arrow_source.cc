// SPDX-License-Identifier: Apache-2.0
#include "formats/input/tabular/arrow/arrow_source.h"

#include <map>
#include <utility>

#include <fmt/core.h>
#include <wire_generated.h>

#include "base/columns/arrow/ipc_frame.h"
#include "formats/input/tabular/arrow/batch_source.h"
#include "formats/input/tabular/arrow/ipc_batch.h"
#include "formats/input/tabular/arrow/ipc_schema.h"

namespace braid::tabular {
namespace arrow {
namespace wire = columnar::arrow::wire;
namespace {

using columnar::arrow::MessageView;

class IpcReader final : public BatchReader {
 public:
  IpcReader(columnar::arrow::Buffer bytes, std::uint64_t memory_bytes)
      : bytes_(std::move(bytes)), memory_bytes_(memory_bytes) {}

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
    BRAID_ASSIGN(const MessageView view, message_at(0));
    position_ = view.end;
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

  Result<MessageView> message_at(std::uint64_t offset) const {
    auto view = columnar::arrow::read_message(bytes_, offset);
    if (view || view.error().code() == ErrorCode::unsupported) return view;
    return invalid_file("Arrow",
                        fmt::format("the message at byte {} is truncated or damaged", offset));
  }

  Result<MessageView> message_of(const wire::Block& block) const {
    auto view = message_at(static_cast<std::uint64_t>(block.offset()));
    if (view && view->message == nullptr) return invalid_file("Arrow", "its footer is damaged");
    return view;
  }

  Result<MessageView> next_in_file() {
    wire::Block block;
    if (!copy_element(footer_.footer->record_batches(), position_++, block)) return MessageView();
    return message_of(block);
  }

  Result<MessageView> next_in_stream() {
    while (position_ < bytes_.size()) {  // the end marker is optional
      BRAID_ASSIGN(MessageView view, message_at(position_));
      position_ = view.end;
      if (view.message == nullptr && position_ < bytes_.size())
        return Error(
            ErrorCode::parse_error,
            "data follows the end of the Arrow stream; load each stream as a separate file");
      if (view.message == nullptr || view.message->header_as_DictionaryBatch() == nullptr)
        return view;
      BRAID_TRY(read_dictionary(view));
    }
    return MessageView();
  }

  Status register_dictionaries(const Field& field) {
    if (field.kind == Kind::kDictionary &&
        !value_fields_.emplace(field.dictionary_id, &field.children[1]).second)
      return Error(ErrorCode::unsupported,
                   "`" + field.name +
                       "` shares its Arrow dictionary with another column; write it without a "
                       "dictionary, or use --skip-column");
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

  columnar::arrow::Buffer bytes_;
  /// What the dictionaries leave for a batch.
  std::uint64_t memory_bytes_;
  columnar::arrow::FooterView footer_;
  /// The number of the next batch of a file, or the offset of the next message of a stream.
  std::uint64_t position_ = 0;
  std::vector<Field> fields_;
  std::string pandas_metadata_;
  std::vector<bool> is_needed_;
  std::map<std::int64_t, const Field*> value_fields_;
  Dictionaries dictionaries_;
};

}  // namespace
}  // namespace arrow

Result<std::unique_ptr<TableSource>> open_arrow(env::Env& env, const Input& input) {
  BRAID_ASSIGN(const env::FileHandle file, arrow::seekable_file(env, input));
  BRAID_ASSIGN(const auto mapping, env::real_env().files.map(file.path()));
  return open_arrow_buffer({mapping->bytes(), mapping}, input);
}

Result<std::unique_ptr<TableSource>> open_arrow_buffer(columnar::arrow::Buffer bytes,
                                                       const Input& input) {
  auto reader = std::make_unique<arrow::IpcReader>(std::move(bytes), input.memory_bytes);
  if (const Status read = reader->read_fields(); !read)
    return arrow::in_file(read.error(), input.name);
  return arrow::source_of(std::move(reader), input);
}

}  // namespace braid::tabular
