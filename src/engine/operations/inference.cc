// SPDX-License-Identifier: Apache-2.0
#include "engine/operations/inference.h"

#include <algorithm>
#include <utility>

#include "engine/operations/common_fields.h"
#include "engine/operations/words.h"
#include "formats/input/jsonl_reader.h"

namespace braid::ops {

std::vector<LoadSource> replayed_sources(Call& call, const std::vector<InputFile>& files,
                                         const PipedInputs& piped) {
  std::vector<LoadSource> sources = sources_of(call, files);
  for (const auto& [index, bytes] : piped) {
    sources[index].read = load::source_of(bytes);
    sources[index].path.clear();
  }
  return sources;
}

std::string check_infer_memory(std::string_view value) {
  return check_memory_size_from(kLoadMemoryBytesMin, value);
}

InferOptions infer_options_of(const Arguments& arguments) {
  return {memory_of(arguments.text(kInferMemory)).value_or(InferOptions().memory_bytes)};
}

Result<SchemaProposal> infer_from_files(Call& call, std::vector<InputFile>& files,
                                        const PipedInputs& piped) {
  std::vector<LoadWarning> corrections;
  for (;;) {  // each further pass has settled the header of at least one more file
    std::vector<LoadSource> sources = replayed_sources(call, files, piped);
    const auto streams =
        std::count_if(sources.begin(), sources.end(),
                      [](const LoadSource& source) { return source.path.empty(); });
    BRAID_ASSIGN(SchemaProposal proposal,
                 infer_schema(std::move(sources), infer_options_of(call.arguments())));
    for (std::size_t i = 0; i < files.size(); ++i) files[i].options = proposal.options[i];
    if (!proposal.is_provisional || streams > std::ssize(piped)) {
      proposal.warnings.insert(proposal.warnings.begin(), corrections.begin(), corrections.end());
      return proposal;
    }
    for (const LoadWarning& warning : proposal.warnings) {
      if (warning.kind == "no_header") corrections.push_back(warning);
    }
  }
}

}  // namespace braid::ops
