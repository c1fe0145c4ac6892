using MiniKube.Node.Kubelet.Model;

namespace MiniKube.Node.Kubelet.Resources;

/// <summary>What a node keeps for the components of Kubernetes, and for the machine's other programs.</summary>
public sealed record Reservations(IReadOnlyDictionary<string, Quantity> Kube, IReadOnlyDictionary<string, Quantity> System)
{
    public const string Pids = "pid";

    public static Reservations None { get; } = new(new Dictionary<string, Quantity>(), new Dictionary<string, Quantity>());

    /// <summary>Whether they lower the limits of all pods together, and not only what is allocatable.</summary>
    public bool IsEnforced { get; init; } = true;

    /// <summary>The sum of both: CPU in thousandths, everything else in whole units.</summary>
    public long Of(string resource) => long.CreateSaturating((decimal)In(Kube, resource) + In(System, resource));

    private static long In(IReadOnlyDictionary<string, Quantity> amounts, string resource) =>
        (resource == "cpu" ? Amount.Milli(amounts, resource) : Amount.Units(amounts, resource)) ?? 0;
}
