using System.Globalization;

namespace MiniKube.Machinery.Cluster.Processes;

/// <summary>Every process of a cluster has a supplementary Unix group of its own, by which iptables recognizes what it sends. The number
/// depends only on the name of the process, so it stays the same when the process or the cluster is restarted.</summary>
internal static class TrafficGroup
{
    public const int First = 41000;
    public const int Last = 41999;

    /// <summary>The last group on a machine, which has more kinds of process.</summary>
    public const int LastOfMachine = 42999;

    private const int PerKind = 100;

    public static string Of(ProcessSpec process) => Number(process).ToString(CultureInfo.InvariantCulture);

    public static int Number(ProcessSpec process)
    {
        var digits = process.Name[(process.Name.LastIndexOf('-') + 1)..];
        _ = int.TryParse(digits, CultureInfo.InvariantCulture, out var number);
        // The name of a machine can end in any number.
        return First + ((int)process.Kind * PerKind) + (number % PerKind);
    }
}
