# SPDX-License-Identifier: Apache-2.0
"""The only module here that knows where other folders are. It imports their test helpers."""

import importlib
import pathlib
import sys
import types

HERE = pathlib.Path(__file__).resolve().parent
RECORDS = HERE / "records"
ROOT = next(folder for folder in HERE.parents if (folder / "CMakePresets.json").exists())


def helper(name: str) -> types.ModuleType:
    """Imports the module of this name from whichever folder of tests/ has it."""
    [path] = [path for depth in ("*", "*/*") for path in ROOT.glob(f"tests/{depth}/{name}.py")]
    sys.path.append(str(path.parent))
    return importlib.import_module(name)


data_tools = helper("data_tools")
graph_case = helper("graph_case")
server_case = helper("server_case")
signing = helper("signing")
endpoint_case = helper("endpoint_case")
