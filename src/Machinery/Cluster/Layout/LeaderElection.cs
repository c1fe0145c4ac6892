namespace MiniKube.Machinery.Cluster.Layout;

/// <summary>A shorter Lease than the default of Kubernetes, so that a killed leader is replaced within 15 seconds. It is renewed less
/// often, because renewals are most of what an idle cluster writes.</summary>
public static class LeaderElection
{
    public static IReadOnlyList<string> Flags(string identity) =>
    [
        "--leader-elect=true",
        $"--leader-elect-identity={identity}",
        "--leader-elect-lease-duration=11s",
        "--leader-elect-renew-deadline=8s",
        "--leader-elect-retry-period=3s",
    ];
}
