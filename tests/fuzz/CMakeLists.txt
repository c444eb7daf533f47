# SPDX-License-Identifier: Apache-2.0
# tests/fuzz/<name>.cc defines LLVMFuzzerTestOneInput; tests/fuzz/corpus/<name>/ holds its inputs.
# The ctest entry fuzz_replay.<name> runs each of them once: what the fuzzer once found stays found
# under every compiler. With BRAID_FUZZ (preset asan) the program of it, fuzz_<name>, is libFuzzer's,
# which tools/fuzz lets search for more. Otherwise all harnesses are one program, fuzz_replay.
# A harness needs no registration: each .cc here but replay_main.cc is one.
file(GLOB harnesses CONFIGURE_DEPENDS *.cc)
list(FILTER harnesses EXCLUDE REGEX "/replay_main\\.cc$")
if(NOT TARGET braid_ros2)
  list(FILTER harnesses EXCLUDE REGEX "/ros2_discovery\\.cc$")
  add_custom_target(fuzz_ros2_unbuilt SOURCES ros2_discovery.cc)
endif()

get_property(libraries GLOBAL PROPERTY BRAID_LIBRARIES)

add_custom_target(fuzzers)
function(braid_fuzz_program program)
  add_executable(${program} ${ARGN})
  add_dependencies(fuzzers ${program})
  target_include_directories(${program} PRIVATE ${PROJECT_SOURCE_DIR}/src ${PROJECT_SOURCE_DIR}/tests)
  target_link_libraries(${program} PRIVATE ${libraries} braid_arrow_support braid_ir_support braid_simulators)
  # Its flags change the layout of its parser, whose inline functions the program shares with the layers.
  target_link_libraries(${program} PRIVATE PkgConfig::simdjson PkgConfig::zstd)
endfunction()

set(declarations "")
set(table "")
foreach(harness IN LISTS harnesses)
  get_filename_component(name ${harness} NAME_WE)
  set(corpus ${CMAKE_CURRENT_SOURCE_DIR}/corpus/${name})
  if(BRAID_FUZZ)
    braid_fuzz_program(fuzz_${name} ${harness})
    target_compile_options(fuzz_${name} PRIVATE -fsanitize=fuzzer-no-link)
    target_link_options(fuzz_${name} PRIVATE -fsanitize=fuzzer)
    add_test(NAME fuzz_replay.${name} COMMAND fuzz_${name} -runs=0 ${corpus})
  else()
    # join_tests.cmake gives the function the same name.
    set_source_files_properties(${harness} PROPERTIES COMPILE_DEFINITIONS LLVMFuzzerTestOneInput=fuzz_${name}_cc)
    string(APPEND declarations "extern \"C\" Harness fuzz_${name}_cc;\n")
    string(APPEND table "  if (name == \"${name}\") return fuzz_${name}_cc;\n")
    add_test(NAME fuzz_replay.${name} COMMAND fuzz_replay ${name} ${corpus})
  endif()
  set_tests_properties(fuzz_replay.${name} PROPERTIES LABELS fuzz TIMEOUT 300)
endforeach()

if(BRAID_FUZZ)
  add_custom_target(fuzz_replay_unbuilt SOURCES replay_main.cc)
  return()
endif()
file(CONFIGURE OUTPUT harnesses.cc CONTENT "#include \"fuzz/harnesses.h\"
${declarations}Harness* find_harness(std::string_view name) {\n${table}  return nullptr;\n}\n")
braid_group_tests(fuzz harnesses)
braid_fuzz_program(fuzz_replay ${harnesses} replay_main.cc ${CMAKE_CURRENT_BINARY_DIR}/harnesses.cc)
target_compile_options(fuzz_replay PRIVATE -O0)
braid_use_precompiled_header(fuzz_replay LAYERS engine)
