namespace MiniKube.Machinery.Cluster.Addons;

/// <summary>A part of the cluster that runs as pods. All add-ons share one image.</summary>
/// <param name="Name">The name of its manifest: <c>deploy/manifests/NAME.yaml</c>.</param>
/// <param name="Program">Its executable, built from a project in <c>src/Addons</c>.</param>
public sealed record Addon(string Name, string Program)
{
    /// <summary>In the order in which they are installed.</summary>
    public static IReadOnlyList<Addon> All { get; } =
    [
        new("dns", "mk-dns"),
        new("metrics", "mk-metrics"),
        new("storage", "mk-local-provisioner"),
        new("gateway", "mk-gateway"),
    ];
}
