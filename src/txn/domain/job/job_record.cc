// SPDX-License-Identifier: Apache-2.0
#include "txn/domain/job/job_record.h"

#include <utility>

#include <fmt/format.h>

#include "base/util/error_reason.h"
#include "base/value/fields.h"

namespace braid::domain {
namespace {

constexpr std::string_view kAllJobs = "job/";
constexpr std::string_view kActiveJobs = "active/";
constexpr std::string_view kCursorKeys = "key/";
constexpr std::string_view kLastJob = "last";

std::string job_key(std::string_view prefix, job::JobId id) {
  return fmt::format("{}{:020}", prefix, id.value);
}

template <class Record, class Visitor>
void visit_job_fields(Record& record, Visitor& visit) {
  visit("job", record.id.value);
  visit("state", record.state);
  visit("algorithm", record.definition.algorithm);
  visit("external", record.definition.external);
  visit("types", record.definition.types);
  visit("edges", record.definition.edges);
  visit("write", record.definition.write);
  visit("options", record.definition.options);
  visit("at", record.definition.at);
  visit("branch", record.branch);
  visit("incarnation", record.incarnation.value);
  visit("pinned", record.pinned);
  visit("pinned_branch", record.pin.branch.value);
  visit("pinned_position", record.pin.position.value);
  visit("token", record.token);
  visit("lease_until_ms", record.lease_until_ms);
  visit("submitted_ms", record.submitted_ms);
  visit("updated_ms", record.updated_ms);
  visit("reason", record.reason);
  visit("written", record.written);
  visit("skipped", record.skipped);
}

struct JobFieldWriter {
  Value::Object fields;

  void operator()(std::string_view name, Value value) {
    columnar::append_field(fields, name, std::move(value));
  }
  void operator()(std::string_view name, job::State state) {
    (*this)(name, std::string(state_name(state)));
  }
  void operator()(std::string_view name, const CommitId& id) { (*this)(name, id.to_string()); }
  void operator()(std::string_view name, const std::vector<std::string>& texts) {
    (*this)(name, Value::List(texts.begin(), texts.end()));
  }
};

struct JobFieldReader {
  const Value::Object& fields;
  bool is_valid = true;

  template <class T>
  T get(const Value* value) {
    const T* const held = value == nullptr ? nullptr : value->as<T>();
    is_valid = is_valid && held != nullptr;
    return held == nullptr ? T() : *held;
  }
  template <class T>
  void operator()(std::string_view name, T& out) {
    out = get<T>(columnar::find_field(fields, name));
  }
  void operator()(std::string_view name, job::State& out) {
    const auto parsed = job::state_named(get<std::string>(columnar::find_field(fields, name)));
    is_valid = is_valid && parsed;
    out = parsed.value_or(job::State::kFailed);
  }
  void operator()(std::string_view name, CommitId& out) {
    const auto parsed = Ulid::parse(get<std::string>(columnar::find_field(fields, name)));
    is_valid = is_valid && parsed;
    out.ulid = parsed.value_or(Ulid());
  }
  void operator()(std::string_view name, std::vector<std::string>& out) {
    for (const Value& text : get<Value::List>(columnar::find_field(fields, name)))
      out.push_back(get<std::string>(&text));
  }
};

Result<JobRecord> decode_job(std::string_view bytes) {
  base::ByteReader reader(bytes);
  const Value::Object fields = columnar::read_fields(reader);
  BRAID_TRY(reader.finish("job"));
  return job_from_fields(fields);
}

Result<std::string> job_entry(const commit::DomainView& view, std::string_view prefix,
                              job::JobId id) {
  BRAID_ASSIGN(auto bytes, view.get(kJobsScope, job_key(prefix, id)));
  if (bytes) return *std::move(bytes);
  return Error(ErrorCode::not_found, "the job does not exist").with("job", id.value);
}

}  // namespace

JobRecord stub_of(const JobRecord& deleted, std::int64_t time_ms) {
  JobRecord stub;
  stub.id = deleted.id;
  stub.branch = deleted.branch;
  stub.state = job::State::kCancelled;
  stub.updated_ms = time_ms;
  return stub;
}

Status check_not_deleted(const JobRecord& record) {
  if (!record.is_stub()) return Unit{};
  return Error(ErrorCode::not_found, "the job was deleted")
      .with("job", record.id.value)
      .with("state", "deleted")
      .because(ErrorReason::kWrongJobState);
}

Value::Object job_fields(const JobRecord& record) {
  JobFieldWriter writer;
  visit_job_fields(record, writer);
  return std::move(writer.fields);
}

Result<JobRecord> job_from_fields(const Value::Object& fields) {
  JobRecord record;
  JobFieldReader reader{fields};
  visit_job_fields(record, reader);
  if (!reader.is_valid) return Error(ErrorCode::corrupt, "a stored job cannot be read");
  return record;
}

Value::Object job_summary(const job::Job& current) {
  return columnar::make_fields(
      {{"job", current.id.value},
       {"state", std::string(state_name(current.state))},
       {"pinned", current.pinned.to_string()},
       {"token", current.token},
       {"lease_until",
        current.lease_until_ms == 0 ? Value() : Value(DateTime{current.lease_until_ms})},
       {"written", current.written},
       {"skipped", current.skipped}});
}

Result<job::Job> job_from_summary(const Value::Object& fields) {
  job::Job summary;
  JobFieldReader read{fields};
  read("job", summary.id.value);
  read("state", summary.state);
  read("token", summary.token);
  read("written", summary.written);
  read("skipped", summary.skipped);
  if (!read.is_valid) return Error(ErrorCode::corrupt, "the receipt of a job cannot be read");
  return summary;
}

void put_job(commit::DomainWrites& writes, const JobRecord& record, const Blob* cursor_key) {
  base::ByteWriter bytes;
  columnar::put_fields(bytes, job_fields(record));
  writes.put(kJobsScope, job_key(kAllJobs, record.id), bytes.view());
  if (has_ended(record.state)) {
    writes.remove(kJobsScope, job_key(kActiveJobs, record.id));
  } else {
    writes.put(kJobsScope, job_key(kActiveJobs, record.id), bytes.view());
  }
  if (cursor_key == nullptr) return;
  writes.put(kJobsScope, job_key(kCursorKeys, record.id), cursor_key->bytes);
  base::ByteWriter last;
  last.u64(record.id.value);
  writes.put(kJobsScope, kLastJob, last.view());
}

Result<job::JobId> last_job_id(const commit::DomainView& view) {
  BRAID_ASSIGN(const auto bytes, view.get(kJobsScope, kLastJob));
  if (!bytes) return job::JobId();
  base::ByteReader reader(*bytes);
  const job::JobId id{reader.u64()};
  BRAID_TRY(reader.finish("job counter"));
  return id;
}

Result<JobRecord> find_job(const commit::DomainView& view, job::JobId id) {
  BRAID_ASSIGN(JobRecord record, find_job_or_stub(view, id));
  BRAID_TRY(check_not_deleted(record));
  return record;
}

Result<JobRecord> find_job_or_stub(const commit::DomainView& view, job::JobId id) {
  BRAID_ASSIGN(const std::string bytes, job_entry(view, kAllJobs, id));
  return decode_job(bytes);
}

Result<std::optional<JobRecord>> job_of_entry(std::string_view key, std::string_view value) {
  if (!key.starts_with(kAllJobs) && !key.starts_with(kActiveJobs))
    return std::optional<JobRecord>();
  BRAID_ASSIGN(JobRecord record, decode_job(value));
  return std::optional(std::move(record));
}

Result<std::string> find_cursor_key(const commit::DomainView& view, job::JobId id) {
  return job_entry(view, kCursorKeys, id);
}

Status scan_jobs(const commit::DomainView& view, job::JobId after, bool skip_ended,
                 const std::function<bool(const JobRecord&)>& visit) {
  const std::string_view prefix = skip_ended ? kActiveJobs : kAllJobs;
  const std::string last_key = job_key(prefix, after);
  const auto step = [&](std::string_view, std::string_view value) -> Result<bool> {
    BRAID_ASSIGN(const JobRecord record, decode_job(value));
    return record.is_stub() || visit(record);
  };
  return view.scan(kJobsScope, {prefix, last_key}, step);
}

}  // namespace braid::domain
