using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.Machinery.Api.Rules;

/// <summary>A port of the node that a container uses.</summary>
public readonly record struct HostPort(string Ip, string Protocol, int Port)
{
    private const string Any = "0.0.0.0";

    /// <summary>The host ports of all containers that run at the same time.</summary>
    public static HostPort[] Of(Pod pod) =>
    [
        .. (pod.Spec?.LongRunningContainers() ?? []).SelectMany(c => c.Ports ?? []).Where(p => p.HostPort is > 0)
            .Select(p => new HostPort(string.IsNullOrEmpty(p.HostIP) ? Any : p.HostIP,
                string.IsNullOrEmpty(p.Protocol) ? "TCP" : p.Protocol, p.HostPort!.Value)),
    ];

    /// <summary>Whether one of the wanted ports is taken. Pods can have thousands of ports, so they are not compared one by one.</summary>
    public static bool AnyConflict(IReadOnlyCollection<HostPort> wanted, IEnumerable<HostPort> taken)
    {
        if (wanted.Count == 0) return false;
        var (exact, onAnyIp) = (wanted.ToHashSet(), wanted.Select(p => p with { Ip = Any }).ToHashSet());
        return taken.Any(t => t.Ip == Any ? onAnyIp.Contains(t) : exact.Contains(t) || exact.Contains(t with { Ip = Any }));
    }
}
