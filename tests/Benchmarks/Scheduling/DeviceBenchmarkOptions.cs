using MiniKube.Machinery.Hosting.Options;

namespace MiniKube.Benchmarks.Scheduling;

/// <summary>The options of <c>mk bench scheduler devices</c>.</summary>
internal sealed record DeviceBenchmarkOptions : IBenchmarkOptions
{
    [Flag("nodes", "The number of nodes. Each has 8 devices, in two groups of 4.")]
    public int Nodes { get; init; } = 500;

    [Flag("per-pod", "The devices of one group that each pod claims: 1, 2 or 4. With 0, pods have no claims.")]
    public int PerPod { get; init; } = 2;

    [Flag("pods", "The number of pods.")]
    public int Pods { get; init; } = 2000;

    [Flag("peer", "The path of a kube-scheduler, or of another mk-scheduler, to compare with.")]
    public string Peer { get; init; } = "";

    [Flag("bundle", ProgramForm.BundleHelp)]
    public string Bundle { get; init; } = ProgramForm.DefaultBundle;

    public string? Validate() => this switch
    {
        { Nodes: < 1 } => "--nodes must be at least 1",
        { Pods: < 2 } => "--pods must be at least 2",
        { PerPod: not (0 or 1 or 2 or 4) } => "--per-pod must be 0, 1, 2 or 4",
        _ when Pods > (long)Nodes * (PerPod == 0 ? DeviceWorkload.PodsPerNode : DeviceWorkload.DevicesPerNode / PerPod) =>
            $"--pods: {Pods} pods do not fit on {Nodes} nodes",
        _ => null,
    };
}
