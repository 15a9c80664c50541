#!/usr/bin/env python
"""Management commands of suggestion-service."""

import sys
from pathlib import Path

# Replace this script's directory on the import path with the project root, which contains the packages.
sys.path[0] = str(Path(__file__).resolve().parent.parent)

from common.management.cli import main  # noqa: E402

if __name__ == "__main__":
    main("suggestion_service.settings")
