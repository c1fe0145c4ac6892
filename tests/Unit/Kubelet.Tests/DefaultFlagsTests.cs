using MiniKube.Node.Kubelet.Configuration;

namespace MiniKube.Kubelet.Tests;

public sealed class DefaultFlagsTests
{
    [Fact]
    public void The_file_overrides_only_the_flags_that_are_defaults()
    {
        var flags = new KubeletOptions
        {
            DefaultFlags = ["kube-reserved", "shutdown-grace-period"],
            Resources = new() { KubeReserved = ["memory=1Gi"] },
            EvictionHard = ["memory.available<1Mi"],
            ShutdownGracePeriod = TimeSpan.FromSeconds(40),
        };

        var options = new KubeletConfiguration("{kubeReserved: {memory: 2Gi}, evictionHard: {memory.available: 2Mi}}").Complete(flags);

        Assert.Equal("memory=2Gi", Assert.Single(options.Resources.KubeReserved!));
        Assert.Equal("memory.available<1Mi", Assert.Single(options.EvictionHard!));
        Assert.Equal(TimeSpan.FromSeconds(40), options.ShutdownGracePeriod);
    }
}
