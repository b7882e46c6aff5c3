"""Checks blocks, modals and manifests with Slack's own validators. Reads them as JSON, and fails with the first problem."""

import json
import sys
from pathlib import Path
from typing import Any

import jsonschema
from slack_sdk.models.basic_objects import JsonObject
from slack_sdk.models.blocks import Block
from slack_sdk.models.views import View

Json = dict[str, Any]


def is_contained(sent: Any, parsed: Any) -> bool:
    if isinstance(sent, dict):
        return isinstance(parsed, dict) and all(is_contained(value, parsed.get(key)) for key, value in sent.items())
    if isinstance(sent, list):
        return isinstance(parsed, list) and len(sent) == len(parsed) and all(map(is_contained, sent, parsed))
    return bool(sent == parsed)


def check(sent: Json, parsed: JsonObject | None) -> None:
    """`to_dict` runs the SDK's validators. The SDK drops types and fields that it doesn't know, so those fail, too."""
    if parsed is None or not is_contained(sent, parsed.to_dict()):
        sys.exit(f"Slack's SDK doesn't know a part of {json.dumps(sent)}")


def main() -> None:
    sent: dict[str, list[Json]] = json.load(sys.stdin)
    for block in sent.get("blocks", []):
        check(block, Block.parse(block))
    for view in sent.get("views", []):
        check(view, View(**view))
    schema = json.loads(Path(__file__).with_name("manifest.schema.json").read_text())
    for manifest in sent.get("manifests", []):
        jsonschema.validate(manifest, schema)


main()
