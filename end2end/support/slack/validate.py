"""Checks blocks and modals with Slack's SDK, and manifests against Slack's limits.

Reads them as JSON, and fails with the first problem.
"""

import json
import re
import sys
from typing import Any

from slack_sdk.models.basic_objects import JsonObject
from slack_sdk.models.blocks import Block
from slack_sdk.models.views import View

Json = dict[str, Any]

# The fields that our manifest uses. A string is a pattern for the whole value. A list has the rule for its items.
MANIFEST_RULES: Json = {
    "display_information": {"name": ".{1,35}", "description": ".{1,140}"},
    "features": {
        "app_home": {"home_tab_enabled": bool, "messages_tab_enabled": bool, "messages_tab_read_only_enabled": bool},
        "bot_user": {"display_name": ".{1,80}", "always_online": bool},
    },
    "oauth_config": {"scopes": {"bot": ["[a-z_.:]{1,50}"]}},
    "settings": {
        "interactivity": {"is_enabled": bool, "request_url": r"(?=https://)\S{9,3500}"},
        "org_deploy_enabled": bool,
        "socket_mode_enabled": bool,
        "token_rotation_enabled": bool,
    },
}
REQUIRED_KEYS = {"display_information", "name", "display_name", "is_enabled"}
MAX_LIST_ITEMS = 255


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


def check_manifest(value: object, rule: object, path: str) -> None:
    if isinstance(rule, dict) and isinstance(value, dict):
        if unknown := value.keys() - rule.keys():
            sys.exit(f"{path} has unknown keys: {sorted(unknown)}")
        if missing := (rule.keys() & REQUIRED_KEYS) - value.keys():
            sys.exit(f"{path} is missing keys: {sorted(missing)}")
        for key, item in value.items():
            check_manifest(item, rule[key], f"{path}.{key}")
    elif isinstance(rule, list) and isinstance(value, list):
        if len(value) > MAX_LIST_ITEMS:
            sys.exit(f"{path} has more than {MAX_LIST_ITEMS} items")
        for index, item in enumerate(value):
            check_manifest(item, rule[0], f"{path}[{index}]")
    elif isinstance(rule, str) and isinstance(value, str):
        if not re.fullmatch(rule, value):
            sys.exit(f"{path} must match {rule}: {json.dumps(value)}")
    elif type(value) is not rule:
        sys.exit(f"{path} has the wrong type: {json.dumps(value)}")


def main() -> None:
    sent: dict[str, list[Json]] = json.load(sys.stdin)
    for block in sent.get("blocks", []):
        check(block, Block.parse(block))
    for view in sent.get("views", []):
        check(view, View(**view))
    for manifest in sent.get("manifests", []):
        check_manifest(manifest, MANIFEST_RULES, "manifest")


main()
