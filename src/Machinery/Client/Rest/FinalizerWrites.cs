using System.Text.Json.Nodes;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;

namespace MiniKube.Machinery.Client.Rest;

/// <summary>A mutating webhook can put back a finalizer that a write removes. The write then succeeds without an event, so the reconcile
/// must fail in order to be retried.</summary>
public static class FinalizerWrites
{
    /// <summary>Patches any version of an object of a built-in kind. It is not a failure if the object was deleted or replaced.</summary>
    /// <returns>The error to throw if the finalizer was put back.</returns>
    public static async Task<StatusException?> TryRemoveFinalizerAsync<T>(this ResourceClient<T> client, T obj, string finalizer,
        CancellationToken cancellationToken)
        where T : class, IKubeObject
    {
        var metadata = new JsonObject { ["uid"] = obj.Uid, ["$deleteFromPrimitiveList/finalizers"] = new JsonArray(finalizer) };
        try
        {
            return ErrorIfKept(await client.PatchAsync(obj.Namespace, obj.Name, PatchKind.StrategicMerge,
                new JsonObject { ["metadata"] = metadata }, null, cancellationToken), finalizer);
        }
        catch (StatusException e) when (e.IsNotFound || e.IsConflict)
        {
            return null;
        }
    }

    /// <summary>Updates an object that gets or loses the finalizer. Throws if the finalizer was put back.</summary>
    public static async Task UpdateFinalizerAsync<T>(this ResourceClient<T> client, T obj, string finalizer,
        CancellationToken cancellationToken)
        where T : class, IKubeObject
    {
        var written = await client.UpdateAsync(obj, cancellationToken);
        if (obj.Metadata?.Finalizers?.Contains(finalizer) != true && ErrorIfKept(written, finalizer) is { } error) throw error;
    }

    /// <param name="written">The response to a write that removes the finalizer.</param>
    public static StatusException? ErrorIfKept(IKubeObject? written, string finalizer) =>
        written?.Metadata?.Finalizers?.Contains(finalizer) == true ? Kept(written, finalizer) : null;

    public static StatusException Kept(IKubeObject obj, string finalizer) =>
        ApiErrors.InternalError($"admission keeps the finalizer {finalizer} of {obj.Kind} {obj.Name}");
}
