import os
import pathlib
import sys

HERE = pathlib.Path(__file__).resolve().parent
sys.path.insert(0, str(HERE.parent / "support"))
os.environ.setdefault("FAULTLINE_BUILD", str(HERE.parents[1] / "build/dev"))
