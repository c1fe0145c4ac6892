using System.Text.Json.Nodes;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Rest;

namespace MiniKube.Machinery.Cluster.Joining;

/// <summary>Removes Nodes. A node that could delete its own Node and register again would be rid of its taints, and a dead machine may
/// return. So its name is locked out first, until a machine joins with that name and a valid token.</summary>
public static class Departures
{
    /// <summary>On a Node: its machine asks the agents of the control plane to remove it.</summary>
    public const string Annotation = "mk.dev/leaving";

    /// <summary>On a lock: it was not set by an administrator, and may be lifted.</summary>
    private const string Label = "mk.dev/left";

    private static readonly TimeSpan RemovalTimeout = TimeSpan.FromMinutes(1);

    /// <summary>Asks for the removal of this machine's Node, and waits for it. Does nothing if there is none.</summary>
    /// <param name="node">A client with the node's identity.</param>
    /// <exception cref="ClusterException">No agent has removed it in time.</exception>
    public static async Task RequestAsync(KubeClient node, string name, TimeProvider time, CancellationToken cancellationToken)
    {
        var patch = new JsonObject { ["metadata"] = new JsonObject { ["annotations"] = new JsonObject { [Annotation] = "true" } } };
        try
        {
            await node.Resource<Node>().PatchAsync(null, name, PatchKind.Merge, patch, null, cancellationToken).ConfigureAwait(false);
            var begin = time.GetTimestamp();
            while (time.GetElapsedTime(begin) < RemovalTimeout)
            {
                await node.Resource<Node>().GetAsync(null, name, cancellationToken).ConfigureAwait(false);
                await Task.Delay(TimeSpan.FromMilliseconds(200), time, cancellationToken).ConfigureAwait(false);
            }

            throw new ClusterException($"no agent of the control plane has removed the node {name}; check with `mk status` that one runs");
        }
        catch (StatusException e) when (e.IsNotFound || IsLockedOut(e))
        {
            // It is gone, or about to be deleted.
        }
    }

    public static bool IsLockedOut(StatusException error) =>
        error.IsForbidden && error.Message.Contains("is locked out", StringComparison.Ordinal);

    /// <summary>Locks the name out, and deletes the Node. Can be repeated.</summary>
    public static async Task RemoveAsync(KubeClient admin, string name, CancellationToken cancellationToken)
    {
        var labels = new Dictionary<string, string> { [Label] = "true" };
        var metadata = new ObjectMeta { Name = LockName(name), Namespace = ClusterRecord.Namespace, Labels = labels };
        await UnlessDoneAsync(admin.Resource<ConfigMap>()
            .CreateAsync(new ConfigMap { ApiVersion = "v1", Kind = "ConfigMap", Metadata = metadata }, cancellationToken))
            .ConfigureAwait(false);
        await UnlessDoneAsync(admin.Resource<Node>().DeleteAsync(null, name, null, cancellationToken)).ConfigureAwait(false);
    }

    /// <summary>Lifts the lock that <see cref="RemoveAsync"/> has set.</summary>
    /// <param name="joined">When the machine presented its token. A later lock stays. Null for now.</param>
    public static async Task ReadmitAsync(KubeClient admin, string name, DateTimeOffset? joined, CancellationToken cancellationToken)
    {
        var maps = admin.Resource<ConfigMap>();
        var found = await maps.FindAsync(ClusterRecord.Namespace, LockName(name), cancellationToken).ConfigureAwait(false);
        if (found is null || !found.Labels.ContainsKey(Label) || found.Metadata?.CreationTimestamp?.Value > joined) return;
        await UnlessDoneAsync(maps.DeleteAsync(ClusterRecord.Namespace, found.Name, null, cancellationToken)).ConfigureAwait(false);
    }

    /// <summary>Whether a machine of this name has been removed, and none has joined with it since.</summary>
    public static async Task<bool> HasLeftAsync(KubeClient admin, string name, CancellationToken cancellationToken) =>
        (await admin.Resource<ConfigMap>().FindAsync(ClusterRecord.Namespace, LockName(name), cancellationToken).ConfigureAwait(false))
        ?.Labels.ContainsKey(Label) == true;

    private static string LockName(string node) => $"locked-out-{node}";

    private static async Task UnlessDoneAsync(Task write)
    {
        try
        {
            await write.ConfigureAwait(false);
        }
        catch (StatusException e) when (e.IsNotFound || e.IsAlreadyExists)
        {
            // Another machine was faster.
        }
    }
}
