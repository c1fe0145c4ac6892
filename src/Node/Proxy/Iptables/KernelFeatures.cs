using Microsoft.Extensions.Logging;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Node.Proxy.Commands;
using MiniKube.Node.Proxy.PodNetwork;

namespace MiniKube.Node.Proxy.Iptables;

/// <summary>The parts of iptables that a kernel may lack, and without which Services and network policies still work. One rule that the
/// kernel refuses would keep all others from being written.</summary>
public sealed record KernelFeatures
{
    private const string Chain = "MK-FEATURE-TEST";

    public bool HasConnectionLimits { get; init; } = true;

    public bool HasSessionAffinity { get; init; } = true;

    /// <summary>The table <c>raw</c> and the match <c>rpfilter</c>.</summary>
    public bool HasSenderCheck { get; init; } = true;

    /// <summary>The families that get network policies. IPv6 is among them even if the cluster does not use it, if the kernel allows.
    /// </summary>
    public IReadOnlyList<IpFamily> PolicyFamilies { get; init; } = KernelSettings.Families;

    /// <summary>Tries each feature in a temporary chain, and logs what is missing. If iptables does not work at all, nothing counts as
    /// missing, and the first write reports the error.</summary>
    public static async Task<KernelFeatures> DetectAsync(ProxyOptions options, ICommandRunner commands, ILogger log,
        CancellationToken cancellationToken)
    {
        var features = new KernelFeatures();
        if (!await AcceptsAsync(commands, IpFamily.V4, "filter", "", cancellationToken)) return features;
        IpFamily[] v4 = [IpFamily.V4];
        var hasIPv6 = options.Families.Contains(IpFamily.V6) || (features.PolicyFamilies.Contains(IpFamily.V6)
            && await HasAsync([IpFamily.V6], "mangle", "", "ip6tables", "network policies do not cover link-local IPv6 addresses"));
        var families = hasIPv6 ? features.PolicyFamilies : v4;
        return new KernelFeatures
        {
            PolicyFamilies = families,
            HasConnectionLimits = !options.MultiTenant || await HasAsync(v4, "filter", "-m connlimit --connlimit-above 1",
                "the match connlimit", "the connections of pods to API servers are not limited"),
            HasSessionAffinity = options.UsesNftables || await HasAsync(options.Families, "nat", $"-m recent --set --name {Chain}",
                "the match recent", "Services have no session affinity"),
            HasSenderCheck = await HasAsync(families, "raw", "-m rpfilter", "the table raw or the match rpfilter",
                "a pod can avoid network policies by forging its address"),
        };

        async Task<bool> HasAsync(IEnumerable<IpFamily> users, string table, string match, string feature, string consequence)
        {
            foreach (var family in users)
            {
                if (await AcceptsAsync(commands, family, table, match, cancellationToken)) continue;
                log.FeatureMissing(feature, consequence);
                return false;
            }
            return true;
        }
    }

    /// <summary>Waits for the lock without a limit, so that a busy machine is not taken for a missing feature.</summary>
    private static async Task<bool> AcceptsAsync(ICommandRunner commands, IpFamily family, string table, string match,
        CancellationToken cancellationToken)
    {
        var declaration = $"*{table}\n:{Chain} - [0:0]\n";
        var script = $"{declaration}-A {Chain} {match} -j RETURN\nCOMMIT\n{declaration}-X {Chain}\nCOMMIT\n";
        try
        {
            await commands.RequireAsync(ProcessIptables.ProgramOf(family) + "-restore", ["-w", "--noflush"], script, cancellationToken);
            return true;
        }
        catch (CommandException)
        {
            return false;
        }
    }
}
