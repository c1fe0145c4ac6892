using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Cluster.Model;

namespace MiniKube.Cli.Mk.Doctor;

/// <summary>Asks for the log of one pod on each node. A kubelet that cannot be reached has a finding of its own.</summary>
internal static class LogTrial
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(2);

    /// <summary>How a kubelet's answer begins if the file of a running container is gone.</summary>
    private static ReadOnlySpan<byte> NoFile => "failed to try resolving symlinks"u8;

    /// <summary>Returns the pods whose logs are gone.</summary>
    public static async Task<IReadOnlyList<Pod>> RunAsync(LocalCluster cluster, ApiFacts api, CancellationToken cancellationToken)
    {
        await using var client = cluster.Connect();
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(Limit);

        // An add-on's output is ours, so no tenant can print the kubelet's words.
        var samples = api.Pods.Where(pod => pod.IsActive && pod.IsReady && AddonPods.All.Any(addon => addon.Includes(pod)))
            .DistinctBy(pod => pod.Spec!.NodeName);

        // A log is also missing for a moment while it is rotated, so the kubelet is asked twice.
        var lost = await Task.WhenAll(samples.Select(async pod =>
            await IsLostAsync(client, pod, limit.Token) && await IsLostAsync(client, pod, limit.Token) ? pod : null));
        return [.. lost.OfType<Pod>()];
    }

    private static async Task<bool> IsLostAsync(KubeClient client, Pod pod, CancellationToken cancellationToken)
    {
        var path = $"{BuiltInResources.Of<Pod>().Path(pod.Namespace, pod.Name)}/log?container={pod.Spec!.Containers[0].Name}&limitBytes=99";
        try
        {
            var response = await client.Raw.SendAsync(HttpMethod.Get, path, default, null, "*/*", cancellationToken);
            return response.Body.AsSpan().StartsWith(NoFile);
        }
        catch (Exception e) when (ObjectReader.IsFailure(e))
        {
            return false;
        }
    }
}
