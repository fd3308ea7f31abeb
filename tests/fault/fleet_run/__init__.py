"""The parts of ../fleet.py, which runs a whole fleet through a script of jobs and faults."""
