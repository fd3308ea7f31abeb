"""The parts of the push benchmark."""
