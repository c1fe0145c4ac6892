namespace MiniKube.Machinery.Api.Rules;

/// <summary>Kernel parameters that apply to a pod alone, so that every pod may set them.</summary>
public static class SafeSysctls
{
    private static readonly (string Name, int Since)[] All =
    [
        ("kernel.shm_rmid_forced", 0), ("net.ipv4.ip_local_port_range", 0), ("net.ipv4.tcp_syncookies", 0),
        ("net.ipv4.ping_group_range", 0),
        ("net.ipv4.ip_unprivileged_port_start", 0), ("net.ipv4.ip_local_reserved_ports", 27), ("net.ipv4.tcp_keepalive_time", 29),
        ("net.ipv4.tcp_fin_timeout", 29),
        ("net.ipv4.tcp_keepalive_intvl", 29), ("net.ipv4.tcp_keepalive_probes", 29), ("net.ipv4.tcp_rmem", 32), ("net.ipv4.tcp_wmem", 32),
        ("net.ipv4.tcp_slow_start_after_idle", 37), ("net.ipv4.tcp_notsent_lowat", 37),
    ];

    private static readonly IReadOnlySet<string> Latest = AsOf(int.MaxValue);

    public static bool Contains(string name) => Latest.Contains(name);

    /// <param name="minor">The names that were safe in this minor release of Kubernetes 1.</param>
    public static IReadOnlySet<string> AsOf(int minor) =>
        All.Where(s => s.Since <= minor).Select(s => s.Name).ToHashSet(StringComparer.Ordinal);
}
