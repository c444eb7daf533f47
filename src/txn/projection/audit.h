// SPDX-License-Identifier: Apache-2.0
// The audit projection: finds writes by actor, idempotency key and time. Actor names are not
// stored; they are looked up for each read. Threads: as Projection.
#pragma once

#include <string_view>

#include "txn/projection/log_index.h"

namespace braid::projection {

AuditEntry audit_entry(const history::Store& store, const LoggedWrite& write);

class AuditProjection final : public LogIndex {
 public:
  static constexpr std::string_view kName = "audit";
  explicit AuditProjection(const Host& host) : LogIndex(host, kName) {}

  std::string_view description() const override {
    return "Writes by actor, idempotency key and time";
  }
  Status read(const manifest::Root& root, const AuditFilter& filter,
              const ProjectionVisitor<AuditEntry>& visit) const;

 private:
  Result<Keys> keys_of(const manifest::Root& root, const LoggedWrite& write) const override;
};

}  // namespace braid::projection
