namespace MiniKube.Machinery.Cluster.Layout;

/// <summary>Shorter times than the defaults of Kubernetes, so that a killed leader is replaced within 15 seconds.</summary>
public static class LeaderElection
{
    public static IReadOnlyList<string> Flags(string identity) =>
    [
        "--leader-elect=true",
        $"--leader-elect-identity={identity}",
        "--leader-elect-lease-duration=10s",
        "--leader-elect-renew-deadline=6s",
        "--leader-elect-retry-period=2s",
    ];
}
