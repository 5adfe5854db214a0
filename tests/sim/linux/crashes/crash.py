# SPDX-License-Identifier: Apache-2.0
"""Logs one exception, and dies of another."""
import json
import logging


def parse():
    json.loads("{")


print("starting\n" * 50)  # it may stay in a buffer until the exit
try:
    raise KeyError("only logged")
except KeyError:
    logging.exception("caught")
parse()
