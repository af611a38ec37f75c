"""Amazon's groups of regions, such as China or the European Sovereign Cloud. Each has its own ARNs and host names."""

import re
from functools import cache
from typing import NamedTuple

lazy from botocore.loaders import create_loader  # Only an installation with buckets needs botocore.


class Partition(NamedTuple):
    name: str
    region_pattern: str
    domain: str
    dual_stack_domain: str


def get_partition(region: str) -> Partition:
    """Return a region's partition. For an unknown region that is the main one, to which botocore sends its requests."""
    partitions = _load_partitions()
    for partition in partitions.values():
        if re.match(partition.region_pattern, region):
            return partition
    return partitions["aws"]


def is_amazon_host(host: str) -> bool:
    partitions = _load_partitions().values()
    return any(host.endswith((f".{partition.domain}", f".{partition.dual_stack_domain}")) for partition in partitions)


@cache
def _load_partitions() -> dict[str, Partition]:
    partitions = {}
    for entry in create_loader().load_data("partitions")["partitions"]:
        name, outputs = entry["id"], entry["outputs"]
        partitions[name] = Partition(name, entry["regionRegex"], outputs["dnsSuffix"], outputs["dualStackDnsSuffix"])
    return partitions
