"""One platform with the machine's containerd. tests/containerd has the others, and the other releases of containerd."""

from containerd_node import ContainerdNode
from shoal_testing.tools import tool


class OnePlatform(ContainerdNode):
    def test_the_pulls_of_an_eks_node_have_the_same_results_with_shoal(self) -> None:
        self.compare_pulls("eks-containerd-1", tool("containerd"))
