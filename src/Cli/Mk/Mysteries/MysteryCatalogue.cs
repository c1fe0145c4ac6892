using MiniKube.Cli.Mk.Mysteries.Cases;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Model;

namespace MiniKube.Cli.Mk.Mysteries;

/// <summary>Every mystery, by grade.</summary>
internal static class MysteryCatalogue
{
    public static IReadOnlyList<Mystery> All { get; } =
    [
        new EmptySelector(),
        new WrongTargetPort(),
        new ForgottenTaint(),
        new StoppedKubelet(),
        new FullNode(),
        new ExhaustedQuota(),
        new EarlyLivenessProbe(),
        new UnknownScheduler(),
        new MissingPermission(),
        new BlockedDrain(),
        new DeadWebhook(),
        new StuckFinalizer(),
        new FrozenControlPlane(),
        new StuckRollout(),
        new BlockedDns(),
        new MisspelledFlag(),
        new FullStoreDisk(),
        new ExpiredCertificate(),
        new LeakedAddresses(),
        new ThrottledControllers(),
    ];

    /// <exception cref="CommandException">There is none of that name.</exception>
    public static Mystery Find(string name) => All.FirstOrDefault(m => m.Name == name)
        ?? throw new CommandException($"mystery \"{name}\" not found; `mk mystery list` shows them");

    /// <summary>What a cluster lacks for a mystery; null if nothing.</summary>
    public static string? Needs(Mystery mystery, ClusterSpec spec, KindTable kinds) =>
        kinds.Of(spec).Has(ClusterFeatures.Mysteries) ? mystery.Needs(spec) : "a real cluster of `mk up`";
}
