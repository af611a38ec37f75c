"""The transport for Amazon S3 and compatible servers.

An open multipart upload is hidden from listings, and CompleteMultipartUpload ("Complete") publishes it. botocore is
imported only when a bucket is used.
"""

from typing import Final

from exports.choices import Traits

TRAITS: Final = Traits(has_server=True, needs_user=False, stores_files=False)
