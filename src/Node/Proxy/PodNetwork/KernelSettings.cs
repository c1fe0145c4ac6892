using System.Globalization;
using MiniKube.Machinery.Api.Rules;

namespace MiniKube.Node.Proxy.PodNetwork;

/// <summary>The switches of the kernel's network code that pods and Services need, in this process's network namespace.</summary>
public static class KernelSettings
{
    private const string FragmentSeconds = "1", FragmentBytes = "268435456";
    private const int MaxScaledConnections = 1_048_576;
    private const string FragmentsWhy = "prevents a pod from exhausting fragment reassembly memory";

    /// <summary>The address families that the kernel has, whether the cluster uses them or not.</summary>
    public static IReadOnlyList<IpFamily> Families => File.Exists("/proc/net/if_inet6") ? IpFamily.All : [IpFamily.V4];

    private static IEnumerable<(string Path, string Value, string Why)> Wanted(ProxyOptions options)
    {
        yield return ("net/ipv4/ip_forward", "1", "the node routes for its pods");
        yield return ("net/ipv4/conf/all/route_localnet", options.UsesNftables ? "0" : "1", "node ports answer on 127.0.0.1 with iptables");
        // On a machine, these two would change how its VPNs and bridges work. Only another CNI plugin puts pods on a bridge there.
        if (!options.SharesMachine) yield return ("net/ipv4/conf/default/rp_filter", "1", "packets with a forged sender are dropped early");
        if (!options.UsesTunnel) yield return ("net/bridge/bridge-nf-call-iptables", "1", "Services work between pods of one node");
        if (options.HasPodNetwork && options.MultiTenant)
        {
            yield return ("net/ipv4/ipfrag_time", FragmentSeconds, FragmentsWhy);
            yield return ("net/ipv4/ipfrag_high_thresh", FragmentBytes, FragmentsWhy);
        }
        yield return ("net/netfilter/nf_conntrack_tcp_timeout_close_wait", "3600", "a half-closed connection can be idle for an hour");
        if ((long)options.ConntrackTcpTimeoutEstablished.TotalSeconds is > 0 and var seconds)
            yield return ("net/netfilter/nf_conntrack_tcp_timeout_established", Text(seconds), "dead connections leave the table");
        foreach (var setting in TableSizes(options).Where(size => IsBelow(size.Path, size.Least)))
            yield return (setting.Path, Text(setting.Least), "a full table of connections drops new ones");
        if (!options.Families.Contains(IpFamily.V6)) yield break;

        // On a machine, its agent does that, after it has made sure that the machine still accepts router advertisements.
        if (!options.SharesMachine) yield return ("net/ipv6/conf/all/forwarding", "1", "the node routes for its pods");
        if (!options.HasPodNetwork || !options.MultiTenant) yield break;
        yield return ("net/netfilter/nf_conntrack_frag6_timeout", FragmentSeconds, FragmentsWhy);
        yield return ("net/netfilter/nf_conntrack_frag6_high_thresh", FragmentBytes, FragmentsWhy);
    }

    /// <summary>As in kube-proxy, they are only ever raised. They belong to the whole machine, so a node in a namespace leaves them.
    /// </summary>
    internal static IEnumerable<(string Path, long Least)> TableSizes(ProxyOptions options)
    {
        if (!options.SharesMachine || options.ConntrackMaxPerCore == 0) return [];

        var scaled = (long)options.ConntrackMaxPerCore * Environment.ProcessorCount;
        var connections = scaled > MaxScaledConnections ? MaxScaledConnections : Math.Max(scaled, options.ConntrackMin);
        return [("net/netfilter/nf_conntrack_max", connections), ("net/netfilter/nf_conntrack_buckets", connections / 4)];
    }

    private static bool IsBelow(string path, long least) =>
        !long.TryParse(File.Exists("/proc/sys/" + path) ? File.ReadAllText("/proc/sys/" + path) : "", CultureInfo.InvariantCulture,
            out var value) || value < least;

    private static string Text(long number) => number.ToString(CultureInfo.InvariantCulture);

    /// <summary>Sets what is not set; returns the switches that could not be set, each with the reason.</summary>
    public static IReadOnlyList<string> Apply(ProxyOptions options)
    {
        var problems = new List<string>();
        foreach (var (path, value, why) in Wanted(options))
        {
            try
            {
                var file = "/proc/sys/" + path;
                if (File.ReadAllText(file).Trim() != value) File.WriteAllText(file, value);
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                problems.Add($"{path.Replace('/', '.')}={value} ({why}): {e.Message}");
            }
        }
        return problems;
    }
}
