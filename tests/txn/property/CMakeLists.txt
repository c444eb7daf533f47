# SPDX-License-Identifier: Apache-2.0
# The model, also for simulations.
file(GLOB parts CONFIGURE_DEPENDS *.cc)
set(tests ${parts})
list(FILTER parts EXCLUDE REGEX "_test\\.cc$")
list(FILTER tests INCLUDE REGEX "_test\\.cc$")
braid_group_sources(graph_model_parts parts)
add_library(graph_model_parts STATIC ${parts})
target_include_directories(graph_model_parts PRIVATE ${PROJECT_SOURCE_DIR}/src ${PROJECT_SOURCE_DIR}/tests)
target_link_libraries(graph_model_parts PUBLIC braid_engine fmt::fmt)
target_compile_options(graph_model_parts PRIVATE $<$<CONFIG:Release>:-O1>)
braid_test(property SOURCES ${tests} LAYERS engine LIBS graph_model_parts LABELS unit)
braid_label_tests(property slow graph_model)
