"""The groups of rows of bench/jobs/run.py."""
