namespace MiniKube.Kubelet.Tests.Containers;

public sealed class UnappliedLabelsTests
{
    [Theory]
    [InlineData("s0:c1,c2", false, true, "its kernel runs without SELinux")]
    [InlineData("s0:c1,c2", true, false, "its containerd runs without enable_selinux")]
    [InlineData("s0:c1,c2", true, true, null)]
    [InlineData(null, false, false, null)]
    public async Task A_pod_is_told_why_its_labels_have_no_effect(string? level, bool inKernel, bool inRuntime, string? reason)
    {
        await using var world = new WorkerWorld();
        var configuration = $$"""{"enableSelinux": {{(inRuntime ? "true" : "false")}}}""";
        var runtime = new UnappliedLabels(new PodRuntime(world.Runtime), _ => Task.FromResult<string?>(configuration), world)
        {
            HasSeLinux = inKernel,
        };
        var pod = Samples.Pod().With(s => s with { SecurityContext = new() { SeLinuxOptions = new() { Level = level } } });

        var sandbox = new Cri.PodSandboxConfig { Metadata = new(), Linux = new() { SecurityContext = new() { NamespaceOptions = new() } } };
        await runtime.RunPodSandboxAsync(pod, sandbox, "", default);

        const string Warning = "Warning SELinuxNotApplied: The node does not apply seLinuxOptions to containers and volumes";
        Assert.Equal(reason is null ? null : $"{Warning}: {reason}", world.Events.SingleOrDefault());
    }
}
