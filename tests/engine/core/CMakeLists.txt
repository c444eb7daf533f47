# SPDX-License-Identifier: Apache-2.0
braid_test(engine_suite LAYERS engine LIBS nlohmann_json::nlohmann_json LABELS unit)
braid_label_tests(engine_suite threads clones killed_cleanup load_pieces staged_load unknown_outcome wide_load)
braid_label_tests(engine_suite slow forgotten_writes large_shapes load_input moved_directory serializable
  serializable_constraints state_folder wide_load)
