// SPDX-License-Identifier: Apache-2.0
// Graph::load: look the key up, read and parse, build on a snapshot; commit inline what one record
// carries, and what is larger by fragments that the record pins.
#include "write/load_operation.h"

#include <algorithm>
#include <limits>

#include <fmt/format.h>

#include "commit/conditions.h"
#include "history/branches.h"
#include "write/branch_operation.h"
#include "write/load_endpoints.h"
#include "write/load_input.h"
#include "write/load_pieces.h"
#include "write/staged_write.h"
#include "write/write_operation.h"
#include "write/writer.h"

namespace braid::write {
namespace {

// What the client sent: mode, bytes and where a new branch begins, not the names of files.
base::Digest request_digest_of(const std::vector<base::Digest>& texts, const LoadOptions& options) {
  base::ByteWriter header;
  header.u8(static_cast<std::uint8_t>(options.mode));
  if (!options.from.empty()) header.bytes(options.from);
  std::string parts;
  for (const base::Digest& text : texts) parts.append(base::as_view(text));
  return base::sha256({options.from.empty() ? "load\n" : "load from\n", header.view(), parts});
}

table::WriteMode write_mode_of(LoadMode mode) {
  switch (mode) {
    case LoadMode::kAppend: return table::WriteMode::append;
    case LoadMode::kMerge: return table::WriteMode::merge;
    case LoadMode::kReplace: return table::WriteMode::replace;
    case LoadMode::kOverwrite: return table::WriteMode::overwrite;
  }
  return table::WriteMode::append;
}

// Parts of the memory that a load may take: for rows that wait, pieces that are being built, ids
// that are remembered, keys of the footprint.
constexpr std::uint64_t kBaseBytes = std::uint64_t{16} << 20;  // of the process, whatever it loads
static_assert(kBaseBytes < kLoadMemoryBytesMin);
constexpr std::uint64_t kShares = 16;
constexpr std::uint64_t kRowsShare = 4;
constexpr std::uint64_t kPiecesShare = 6;
constexpr std::uint64_t kIdsShare = 4;
constexpr std::uint64_t kKeysShare = 1;
static_assert(kRowsShare + kPiecesShare + kIdsShare + kKeysShare < kShares);

// While a record is read there are its text, that of its largest value, and the row, at once.
constexpr std::uint64_t kRecordParts = 4;

std::uint64_t share_of(const LoadOptions& options, std::uint64_t shares) {
  return (options.memory_bytes - kBaseBytes) / kShares * shares;
}

// A key of the footprint with its memory.
constexpr std::uint64_t kKeyBytes = 112;
// So few rows are always built at once.
constexpr std::size_t kPieceRowsMin = 16'384;
// Rows that are all built at once, in a load that cannot be built in pieces.
constexpr std::uint64_t kWholeRowsMax = std::uint64_t{4} << 20;

/// A load that has been read and parsed: prepared and committed as often as it takes.
class LoadAttempts {
 public:
  /// The rows point into `catalog`.
  LoadAttempts(const Gateway& gateway, const LoadOptions& options, LoadRows& rows,
               std::shared_ptr<const schema::Catalog> catalog, const table::BuildOptions& build)
      : writer_(gateway.writer()),
        gateway_(gateway),
        options_(options),
        rows_(rows),
        catalog_(std::move(catalog)),
        build_(build) {}

  Result<commit::Outcome> run(commit::MutationBatch& batch,
                              std::shared_ptr<const manifest::Root> root) {
    const auto commit = [this](commit::PreparedChange& change,
                               const table::Image& image) -> Result<commit::Outcome> {
      if (rows_.has_unknown_endpoints())
        BRAID_TRY(resolve_endpoint_types(rows_, image, build_, writer_.env().random.u64()));
      change.reliance = reliance(image.schema());
      return is_one_piece(image.schema()) ? commit_whole(change, image)
                                          : commit_pieces(change, image);
    };
    return commit_attempts(gateway_, batch, options_, std::move(root),
                           {when_touched(), commit, catalog_.get()});
  }

 private:
  /// Who overwrites means the rows that were there, and not those that came meanwhile.
  WhenTouched when_touched() const {
    return build_.mode == table::WriteMode::overwrite ? WhenTouched::kRefused
                                                      : WhenTouched::kPreparedAgain;
  }

  /// Before it is known whether all of its rows are written. Rows that can be built in pieces
  /// depend on nothing but rows of the same ids, and the ends of edges.
  commit::Reliance reliance(const schema::Schema& schema) const {
    if (!can_be_pieces(rows_, build_.mode, schema)) return commit::Reliance::kAnyRow;
    return build_.mode == table::WriteMode::append ? commit::Reliance::kOwnRows
                                                   : commit::Reliance::kOwnAndPresentRows;
  }

  LoadRows::PieceSize piece_size() const {
    constexpr std::uint64_t kAny = std::numeric_limits<std::uint64_t>::max();
    if (writer_.options().load.piece_rows != 0) return {writer_.options().load.piece_rows, kAny};
    if (rows_.size() <= kPieceRowsMin) return {kAny, kAny};
    return {kAny, share_of(options_, kPiecesShare) / build_.crew.threads()};
  }

  bool is_one_piece(const schema::Schema& schema) const {
    if (!can_be_pieces(rows_, build_.mode, schema)) return true;
    return rows_.is_in_memory() && rows_.is_one_piece(piece_size());
  }

  Result<commit::Outcome> commit_whole(commit::PreparedChange& change, const table::Image& image) {
    const bool fits = rows_.is_in_memory() || rows_.bytes() <= options_.memory_bytes;
    if (!fits || rows_.size() > kWholeRowsMax) {
      return Error(ErrorCode::resource_limit,
                   "a load that overwrites, or with unique constraints or limits of cardinality, "
                   "must fit into memory: load fewer rows at a time")
          .with("resource", "load_rows")
          .with("limit", kWholeRowsMax)
          .with("actual", rows_.size());
    }
    if (all_ == nullptr) {
      BRAID_ASSIGN(table::PackedRows all, rows_.all());
      all_ = std::make_shared<const table::PackedRows>(std::move(all));
    }
    change.build = [rows = all_, build = build_, kept_alive = catalog_](const table::Image& of) {
      return table::build_changes(*rows, build, of);
    };
    return commit_built(gateway_, change, image, when_touched(), build_.crew);
  }

  Result<commit::Outcome> commit_pieces(commit::PreparedChange& change, const table::Image& image) {
    StagedWrite write(gateway_);
    BRAID_ASSIGN(auto answered, write.arm(change.batch));
    if (answered) return *std::move(answered);
    const std::size_t keys_max = writer_.options().load.keys_max;
    const PieceOptions options{
        build_,
        piece_size(),
        share_of(options_, kIdsShare) / table::RowSet::kBytesPerRow,
        keys_max != 0 ? keys_max : share_of(options_, kKeysShare) / kKeyBytes,
        writer_.env().random.u64(),
        [this] { return writer_.check_open(); }};
    BRAID_ASSIGN(StagedPieces staged,
                 stage_pieces(rows_, options, image, writer_.fragments(), write.id()));
    change.built = std::move(staged.built);
    std::uint64_t written = 0;
    for (const table::Pin& pin : staged.pins) written += pin.summary.rows;
    if (written == rows_.size()) change.reliance = commit::Reliance::kOwnRows;
    if (!staged.pins.empty()) {
      commit::prepare_staged(change, std::move(staged.pins), std::move(staged.tables),
                             std::move(staged.rows), image.schema(), writer_.env().random);
    }
    return write.commit(change);
  }

  const Writer& writer_;
  const Gateway gateway_;
  const LoadOptions& options_;
  LoadRows& rows_;
  const std::shared_ptr<const schema::Catalog> catalog_;
  const table::BuildOptions build_;
  /// Once they are wanted in one piece; whoever builds again may outlive this.
  std::shared_ptr<const table::PackedRows> all_;
};

/// The branch went meanwhile, and the load says where it is to begin.
bool may_begin_again(const Result<commit::Outcome>& outcome, const LoadOptions& options) {
  if (outcome || options.from.empty() || outcome.error().code() != ErrorCode::not_found) {
    return false;
  }
  const std::string* const gone = outcome.error().detail("branch");
  return gone != nullptr && *gone == options.branch;
}

Status check_memory(const LoadOptions& options) {
  if (options.memory_bytes >= kLoadMemoryBytesMin) return Unit{};
  return Error(ErrorCode::bad_request, "a load needs more memory than that")
      .with("field", "memory_bytes")
      .with("limit", kLoadMemoryBytesMin)
      .with("actual", options.memory_bytes);
}

// A retry is answered before anything is parsed; nothing: the key is unused.
Result<std::optional<Receipt>> answered(const Gateway& gateway, const commit::MutationBatch& batch,
                                        std::vector<LoadSource>& sources,
                                        const LoadOptions& options, ProgressTeller& progress) {
  BRAID_ASSIGN(const auto root, gateway.root_for_key(batch));
  BRAID_ASSIGN(const auto used, root->view().get(commit::idempotency_state_key(batch.batch_id)));
  if (!used) return std::optional<Receipt>();
  std::vector<base::Digest> digests;
  for (LoadSource& source : sources) {
    BRAID_ASSIGN(const base::Digest digest, digest_of(std::move(source), progress));
    digests.push_back(digest);
  }
  commit::MutationBatch retry = batch;
  retry.request_digest = request_digest_of(digests, options);
  // On the same root: the graph may have been closed while the texts were read.
  BRAID_ASSIGN(const auto outcome,
               commit::find_outcome(*root, gateway.writer().store().log, retry));
  BRAID_ASSERT(outcome.has_value());  // the key is in there
  return std::optional(to_receipt(*outcome, batch.idempotency_key));
}

}  // namespace

Result<Receipt> commit_load(const Writer& writer, std::vector<LoadSource> sources,
                            const LoadOptions& options) {
  BRAID_ASSIGN(const Gateway gateway, writer.enter(Method::load, options));
  std::optional<Gateway> forking;
  if (!options.from.empty()) {  // whether the branch is there or not (G14)
    BRAID_ASSIGN(forking, writer.enter(Method::create_branch, options));
  }
  BRAID_TRY(check_memory(options));
  ProgressTeller progress(options.progress);
  BRAID_ASSIGN(const auto root, writer.root());
  manifest::Branch branch = history::branch_or_name(*root, options.branch);
  if (!options.from.empty()) branch.incarnation = {};  // the branch is meant by its name
  BRAID_ASSIGN(commit::MutationBatch batch, gateway.make_batch(Method::load, branch, options));
  if (!options.key.empty()) {
    BRAID_ASSIGN(auto receipt, answered(gateway, batch, sources, options, progress));
    if (receipt) return *std::move(receipt);
  }
  // Not before the key is known to be unused: a retry may come when all of it is gone.
  BRAID_ASSIGN(branch, target_of(writer, *root, options));
  batch.scope.branch = branch.incarnation;
  BRAID_TRY(commit::check_conditions(batch, options.if_commit, branch));
  BRAID_TRY(writer.store().names.remember(batch.context.principal, options.actor));

  const std::shared_ptr<const schema::Catalog> catalog =
      root->catalogs->at(branch.catalog)->catalog;
  const env::Crew crew(writer.env().workers, options.threads);
  const std::uint64_t rows_bytes = writer.options().load.rows_bytes != 0
                                       ? writer.options().load.rows_bytes
                                       : share_of(options, kRowsShare);
  LoadRows rows(writer.env(), writer.fragments(), rows_bytes);
  const std::size_t record_bytes_max =
      std::min<std::uint64_t>(load::kRecordBytesMax, options.memory_bytes / kRecordParts);
  std::vector<base::Digest> digests;
  for (LoadSource& source : sources) {
    // Whoever opens the graph next waits for this call, and its input may be long.
    source.read = [&writer, read = std::move(source.read)](
                      char* out, std::size_t size) -> Result<std::size_t> {
      BRAID_TRY(writer.check_open());
      return read(out, size);
    };
    BRAID_ASSIGN(const base::Digest digest, read_rows(std::move(source), catalog->schema(), crew,
                                                      progress, rows, record_bytes_max));
    digests.push_back(digest);
  }
  batch.request_digest = request_digest_of(digests, options);
  const table::BuildOptions build{write_mode_of(options.mode), writer.hash_salt(), crew};
  const auto commit = [&](std::shared_ptr<const manifest::Root> on) {
    return LoadAttempts(gateway, options, rows, catalog, build).run(batch, std::move(on));
  };
  const bool is_new = branch.incarnation == BranchIncarnation{};
  auto outcome = is_new ? commit_on_new_branch(*forking, batch, options, commit) : commit(root);
  for (int attempt = 1; attempt < kAttemptsMax && may_begin_again(outcome, options); ++attempt) {
    batch.scope.branch = {};
    outcome = commit_on_new_branch(*forking, batch, options, commit);
  }
  if (!outcome) return rows.locate(outcome.error());
  return to_receipt(*outcome, batch.idempotency_key);
}

}  // namespace braid::write
