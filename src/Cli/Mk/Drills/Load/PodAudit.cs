using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Rest;

namespace MiniKube.Cli.Mk.Drills.Load;

/// <param name="Restarts">Of all its containers.</param>
public sealed record AuditedPod(string Uid, string Name, string Node, long Restarts);

/// <summary>Finds pods that were restarted or replaced although nothing was wrong with them.</summary>
public static class PodAudit
{
    /// <summary>The pods of the Service and of the add-ons.</summary>
    public static async Task<IReadOnlyList<AuditedPod>> ReadAsync(KubeClient client, CancellationToken cancellationToken)
    {
        var service = await client.Resource<Pod>().ListAsync(DrillWorkload.Namespace, new ListOptions { LabelSelector = App.Web.Selector },
            cancellationToken);
        var system = await client.Resource<Pod>().ListAsync("kube-system", null, cancellationToken);
        return [.. service.Items.Concat(system.Items).Where(IsAudited).Select(p => new AuditedPod(
            p.Metadata!.Uid!, p.Name, p.Spec?.NodeName ?? "", p.Status?.ContainerStatuses?.Sum(c => (long)c.RestartCount) ?? 0))];
    }

    /// <summary>In the kubeadm layout, mirror pods stand for the processes that drills kill on purpose.</summary>
    internal static bool IsAudited(Pod pod) => pod.Metadata?.DeletionTimestamp is null && !MirrorPod.Is(pod);

    /// <param name="lostNodes">Nodes whose pods had to be replaced.</param>
    /// <returns>A line for each pod.</returns>
    public static IReadOnlyList<string> Compare(IEnumerable<AuditedPod> before, IReadOnlyList<AuditedPod> after,
        IReadOnlySet<string> lostNodes) =>
    [
        .. before.Where(p => !lostNodes.Contains(p.Node)).Select(p => after.FirstOrDefault(a => a.Uid == p.Uid) switch
        {
            null => $"{p.Name} was replaced",
            { } now when now.Restarts > p.Restarts => $"{p.Name} was restarted",
            _ => null,
        }).OfType<string>(),
    ];
}
