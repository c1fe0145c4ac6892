namespace MiniKube.Benchmarks.Scale.Processes;

/// <summary>The programs of a control plane.</summary>
/// <param name="Key">For file names and <c>--only</c>.</param>
internal sealed record Side(string Key, string Name, string Store, string ApiServer, string Scheduler, string ControllerManager)
{
    public IReadOnlyList<string> Programs => [Store, ApiServer, Scheduler, ControllerManager];

    /// <summary>The flag that names each of the <see cref="Programs"/>.</summary>
    public IReadOnlyList<string> Flags => Key == "ours"
        ? [.. Programs.Select(_ => "bundle")]
        : ["etcd", "kube-apiserver", "kube-scheduler", "kube-controller-manager"];

    public static Side Ours(ScaleOptions options) => new("ours", "MiniKube", $"{options.Bundle}/mk-store", $"{options.Bundle}/mk-apiserver",
        $"{options.Bundle}/mk-scheduler", $"{options.Bundle}/mk-controller-manager");

    public static Side Originals(ScaleOptions options) =>
        new("originals", "Kubernetes", options.Etcd, options.KubeApiServer, options.KubeScheduler, options.KubeControllerManager);
}
