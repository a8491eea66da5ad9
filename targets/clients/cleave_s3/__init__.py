"""The programs of a target file whose store speaks S3: see docs/reference/s3.md."""
