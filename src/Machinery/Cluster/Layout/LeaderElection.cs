namespace MiniKube.Machinery.Cluster.Layout;

/// <summary>The times of an election. Renewals of Leases are most of what an idle cluster writes.</summary>
public static class LeaderElection
{
    /// <summary>Shorter times than the defaults of Kubernetes, so that a killed leader is replaced within 15 seconds.</summary>
    public static IReadOnlyList<string> Flags(string identity) => Flags(identity, duration: 10, deadline: 6, retry: 2);

    /// <summary>For the only candidate. Nobody waits for its Lease to expire: after a restart, it has the same identity.</summary>
    public static IReadOnlyList<string> FlagsWithoutStandby(string identity) => Flags(identity, duration: 40, deadline: 30, retry: 10);

    private static string[] Flags(string identity, int duration, int deadline, int retry) =>
    [
        "--leader-elect=true",
        $"--leader-elect-identity={identity}",
        $"--leader-elect-lease-duration={duration}s",
        $"--leader-elect-renew-deadline={deadline}s",
        $"--leader-elect-retry-period={retry}s",
    ];
}
