using System.Text.Json.Nodes;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Rest;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.TaintEviction;

/// <summary>How a taint, of a node or of a device, removes a pod.</summary>
internal static class DisruptedPods
{
    /// <summary>Sets the <c>DisruptionTarget</c> condition and deletes the pod, but never a newer one with the same name.</summary>
    public static async Task DeleteAsync(KubeClient client, Pod pod, JsonObject condition, CancellationToken cancellationToken)
    {
        var patch = new JsonObject
        {
            ["metadata"] = new JsonObject { ["uid"] = pod.Uid },
            ["status"] = new JsonObject { ["conditions"] = new JsonArray(condition) },
        };
        try
        {
            await client.Resource<Pod>().PatchAsync(pod.Namespace, pod.Name, PatchKind.StrategicMerge, patch, "status", cancellationToken);
            await client.Resource<Pod>().DeleteAsync(pod.Namespace, pod.Name,
                new DeleteOptions { Preconditions = new Preconditions { Uid = pod.Uid } }, cancellationToken);
        }
        catch (StatusException e) when (e.IsNotFound)
        {
            // Already gone.
        }
    }
}
