namespace MiniKube.Kubelet.Tests.Containers;

public sealed class BandwidthTests : IDisposable, IPodRuntime
{
    private const string Egress = "kubernetes.io/egress-bandwidth";
    private const string WithPlugin = """{"plugins": [{"type": "ptp"}, {"type": "bandwidth", "capabilities": {"bandwidth": true}}]}""";
    private const string Failure = "failed to setup network for sandbox: plugin type=\"bandwidth\" failed (add): create qdisc";

    private readonly string _folder = Directory.CreateTempSubdirectory("mk-kubelet-test-").FullName;
    private bool _hasKernel = true;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Theory]
    [InlineData(WithPlugin, true, false, "limited", null)]
    [InlineData(WithPlugin, true, true, "limited", "the pod uses the node's network")]
    [InlineData("{}", true, false, "limited", "the node's CNI configuration has no plugin with the capability \"bandwidth\"")]
    [InlineData(WithPlugin, false, false, "unlimited", "the kernel may lack the modules sch_tbf and ifb: " + Failure)]
    public async Task A_pod_is_told_why_its_annotation_has_no_effect(string network, bool hasKernel, bool hostNetwork, string sandbox,
        string? reason)
    {
        await using var world = new WorkerWorld();
        _hasKernel = hasKernel;
        await File.WriteAllTextAsync($"{_folder}/10-first.conflist", network);
        await File.WriteAllTextAsync($"{_folder}/20-unused.conflist", WithPlugin);
        var limits = new BandwidthLimits(this, _folder, world);
        var pod = Samples.Pod().With(s => s with { HostNetwork = hostNetwork });

        await limits.RunPodSandboxAsync(pod, new(), "", default);
        Assert.Empty(world.Events);

        pod = pod with { Metadata = pod.Metadata! with { Annotations = new Dictionary<string, string> { [Egress] = "1M" } } };
        Assert.Equal(sandbox, await limits.RunPodSandboxAsync(pod, new() { Annotations = { [Egress] = "1M" } }, "", default));
        Assert.Equal(reason is null ? null : $"Warning BandwidthNotLimited: The node does not apply {Egress}: {reason}",
            world.Events.SingleOrDefault());
    }

    Task<string> IPodRuntime.RunPodSandboxAsync(Pod pod, Cri.PodSandboxConfig config, string handler,
        CancellationToken cancellationToken) =>
        Task.FromResult(!config.Annotations.ContainsKey(Egress) ? "unlimited"
            : _hasKernel ? "limited" : throw new RuntimeException("Unknown", Failure));

    Task<string> IPodRuntime.CreateContainerAsync(Pod pod, string sandboxId, Cri.ContainerConfig config, Cri.PodSandboxConfig sandbox,
        CancellationToken cancellationToken) => throw new NotSupportedException();

    Task IPodRuntime.StartContainerAsync(Pod pod, string id, CancellationToken cancellationToken) => throw new NotSupportedException();
}
