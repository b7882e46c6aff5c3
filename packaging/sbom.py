#!/usr/bin/env python3
"""Lists the crates that the programs are built from, as CycloneDX 1.6.

    sbom.py ROOT VERSION EPOCH_SECONDS FILE

The list comes from Cargo.lock, so it includes crates that only other platforms need. Licenses are read from the crate
sources that cargo has downloaded, if any.
"""

import datetime
import json
import os
import pathlib
import sys
import tomllib
import uuid

# The server embeds the frontend's wasm.
PROGRAMS = ["server", "frontend", "cli"]


def main():
    root, version, seconds, file = sys.argv[1:]
    root = pathlib.Path(root)
    lock = tomllib.loads((root / "Cargo.lock").read_text())
    packages = {name_in_lock: package for package in lock["package"] for name_in_lock in lock_names(package)}
    workspace = local_manifests(root)

    found, queue = {}, [packages[program] for program in PROGRAMS]
    while queue:
        package = queue.pop()
        if purl(package) in found:
            continue
        dependencies = package.get("dependencies", [])
        if package["name"] in workspace:
            # The lock file also lists dev-dependencies, so leave them out.
            manifest = workspace[package["name"]]
            # The server's dependencies are all under a `cfg`. Those for wasm are in the server's site.
            tables = [manifest, *manifest.get("target", {}).values()]
            used = {name for table in tables for name in table.get("dependencies", {})}
            dependencies = [dependency for dependency in dependencies if dependency.split()[0] in used]
        found[purl(package)] = (package, [packages[dependency] for dependency in dependencies])
        queue += found[purl(package)][1]

    created = datetime.datetime.fromtimestamp(int(seconds), datetime.timezone.utc).strftime("%Y-%m-%dT%H:%M:%SZ")
    document = {
        "$schema": "http://cyclonedx.org/schema/bom-1.6.schema.json",
        "bomFormat": "CycloneDX",
        "specVersion": "1.6",
        "serialNumber": f"urn:uuid:{uuid.uuid5(uuid.NAMESPACE_URL, version + ''.join(sorted(found)))}",
        "version": 1,
        "metadata": {
            "timestamp": created,
            "component": {
                "type": "application",
                "bom-ref": "countersign",
                "name": "countersign",
                "version": version,
                "licenses": [{"license": {"id": "Apache-2.0"}}],
            },
        },
        "components": [component(package) for _, (package, _) in sorted(found.items())],
        "dependencies": [
            {"ref": "countersign", "dependsOn": sorted(purl(packages[program]) for program in PROGRAMS)},
            *({"ref": ref, "dependsOn": sorted(map(purl, dependencies))} for ref, (_, dependencies) in sorted(found.items())),
        ],
    }
    pathlib.Path(file).write_text(json.dumps(document, indent=1) + "\n")


def local_manifests(root: pathlib.Path) -> dict[str, dict]:
    """Returns the manifests of the workspace's members and patches by crate name, which can differ from the folder's."""
    top = tomllib.loads((root / "Cargo.toml").read_text())
    patches = [patch["path"] for registry in top.get("patch", {}).values() for patch in registry.values()]
    folders = top["workspace"]["members"] + patches
    manifests = [tomllib.loads((root / folder / "Cargo.toml").read_text()) for folder in folders]
    return {manifest["package"]["name"]: manifest for manifest in manifests}


def lock_names(package):
    """Returns every name by which Cargo.lock can refer to this package."""
    name, version = package["name"], package["version"]
    return [name, f"{name} {version}", f"{name} {version} ({package.get('source')})"]


def purl(package):
    return f"pkg:cargo/{package['name']}@{package['version']}"


def component(package):
    found = {
        "type": "library",
        "bom-ref": purl(package),
        "name": package["name"],
        "version": package["version"],
        "purl": purl(package),
    }
    if "checksum" in package:
        found["hashes"] = [{"alg": "SHA-256", "content": package["checksum"]}]
    license = "Apache-2.0" if "source" not in package else license_of(package)
    if license:
        found["licenses"] = [{"expression": license}]
    return found


def license_of(package):
    """Reads the crate's license from its downloaded sources. Converts the old MIT/Apache-2.0 syntax to OR."""
    home = pathlib.Path(os.environ.get("CARGO_HOME", pathlib.Path.home() / ".cargo"))
    for manifest in home.glob(f"registry/src/*/{package['name']}-{package['version']}/Cargo.toml"):
        license = tomllib.loads(manifest.read_text()).get("package", {}).get("license")
        return license and " OR ".join(part.strip() for part in license.split("/"))
    return None


main()
