"""What a strategy has to say to race."""


class Strategy:
    name = ""
    is_swarm = False

    def versions(self):
        """Program -> version, for the record; AssertionError names what is missing."""
        raise NotImplementedError

    def servers(self, conditions):
        """How many hosts have the content, or a part of it, from the start."""
        raise NotImplementedError

    def formula(self, conditions):
        """Seconds that the documents' arithmetic gives for it, payload only."""
        raise NotImplementedError

    def serve(self, testbed):
        """Starts the servers; returns when they serve."""
        raise NotImplementedError

    def leech(self, testbed, place, plan):
        """The command of one leecher."""
        raise NotImplementedError

    def content(self, place):
        """The path of the leecher's complete copy."""
        return place.content

    def done_at(self, place, program, plan):
        """The time of the day at which the leecher's content was complete, or None."""
        raise NotImplementedError


class OneServer(Strategy):
    """Every host downloads from one server, with a program that ends when it has the content."""

    def servers(self, conditions):
        return 1

    def formula(self, conditions):
        return conditions.serving_time(self.servers(conditions))

    def done_at(self, place, program, plan):
        return program.ended if program.status == 0 else None
