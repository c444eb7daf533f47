// SPDX-License-Identifier: Apache-2.0
#include "txn/maintenance/verify/verify_back_end.h"

#include <algorithm>

#include "txn/maintenance/stored_files.h"
#include "txn/maintenance/verify/verify.h"

namespace braid::verify {

Result<std::vector<env::DamagedFile>> check_back_end(const history::Store& store,
                                                     const manifest::Root& root,
                                                     const std::string& directory) {
  std::vector<env::DamagedFile> lost;
  const auto check = [&](const maintenance::ExpectedFiles& files) -> Status {
    BRAID_ASSIGN(const auto damaged,
                 env::cache_of(store.env.files)->check_stored(files, env::Recheck::kAlways));
    lost.insert(lost.end(), damaged.begin(), damaged.end());
    return Unit{};
  };
  const Status checked =
      maintenance::check_graph_files(store.env.files, directory, root, &store.log, check);
  if (checked) return lost;
  // The other checks report a fragment or state store whose chunks cannot be listed.
  const ErrorKind kind = checked.error().kind();
  if (checked.error().code() == ErrorCode::corrupt || kind == ErrorKind::kNotFound ||
      kind == ErrorKind::kGone)
    return lost;
  return checked.error();
}

void add_lost_files(VerifyReport& report, const std::vector<env::DamagedFile>& lost) {
  for (const env::DamagedFile& found : lost) {
    const auto names_it = [&](const Error& finding) {
      const std::string* const file = finding.detail("file");
      return file != nullptr && *file == found.file.path;
    };
    if (std::ranges::none_of(report.findings, names_it)) add_finding(report, found.error);
  }
}

}  // namespace braid::verify
