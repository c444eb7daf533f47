# SPDX-License-Identifier: Apache-2.0
# Finds build dependencies, and reports the Debian packages of all missing ones in one message.
set(braid_missing_packages "")
set(braid_required_packages "")

macro(braid_require variable debian_package)
  list(APPEND braid_required_packages ${debian_package})
  if(NOT ${variable})
    list(APPEND braid_missing_packages ${debian_package})
  endif()
endmacro()

# Further arguments go to find_package.
macro(braid_require_package name debian_package)
  find_package(${name} ${ARGN} QUIET)
  braid_require(${name}_FOUND ${debian_package})
endmacro()

# Defines the target PkgConfig::NAME.
macro(braid_require_module name module debian_package)
  if(PkgConfig_FOUND)
    pkg_check_modules(${name} QUIET IMPORTED_TARGET ${module})
  endif()
  braid_require(${name}_FOUND ${debian_package})
endmacro()

# KIND is library, path or program.
macro(braid_require_file kind variable name debian_package)
  cmake_language(CALL find_${kind} ${variable} ${name})
  braid_require(${variable} ${debian_package})
endmacro()

function(braid_report_missing)
  if(braid_missing_packages)
    list(JOIN braid_missing_packages " " names)
    message(FATAL_ERROR "Build dependencies of Braid are missing or too old. On Debian, run:\n"
      "  sudo apt-get install --no-install-recommends ${names}\n"
      "For other systems, see docs/user/start/install.md.")
  endif()
endfunction()

# Call before project(), which fails without naming a package.
function(braid_require_compiler)
  if(NOT CMAKE_CXX_COMPILER AND NOT CMAKE_TOOLCHAIN_FILE AND NOT DEFINED ENV{CMAKE_TOOLCHAIN_FILE})
    separate_arguments(chosen UNIX_COMMAND "$ENV{CXX}")
    find_program(braid_compiler NAMES ${chosen} c++ g++ clang++ NO_CACHE)
    braid_require(braid_compiler g++)
    braid_report_missing()
  endif()
endfunction()
