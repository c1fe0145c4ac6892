using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Resources.ApiExtensions;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.ApiExtensions;

namespace MiniKube.ControlPlane.ApiServer.CustomResources;

/// <summary>Deletes the objects of definitions that are being deleted, and releases a definition once it has none left. Each
/// definition has a task of its own, because its conversion webhook decides how long that takes.</summary>
internal sealed class DefinitionCleanup(DefinitionServing serving, IObjectReader reader, IObjectWriter writer, TimeProvider time)
{
    private const int Parallel = 8;
    private const string Failed = "InstanceDeletionFailed";
    private const string InProgress = "InstanceDeletionInProgress";
    private const string InProgressMessage = "CustomResource deletion is in progress";
    private static readonly TimeSpan ReportPeriod = TimeSpan.FromMinutes(1);

    /// <summary>By the uid of the definition.</summary>
    private readonly Dictionary<string, Task<bool>> _running = new(StringComparer.Ordinal);

    /// <summary>The uids of the definitions that were tried in this period. Each write starts another pass, so an error whose text varies
    /// may replace the reported one only in the first attempt of a period.</summary>
    private readonly HashSet<string> _tried = new(StringComparer.Ordinal);
    private long _periodBegan = time.GetTimestamp();

    /// <summary>How long a pass waits for the tasks that it has started. Later passes collect the others.</summary>
    public TimeSpan MaxWait { get; init; } = TimeSpan.FromSeconds(1);

    public async ValueTask<bool> RunAsync(ObjectSnapshot definitions, CancellationToken cancellationToken)
    {
        serving.Apply(definitions); // the objects of a definition are found through what is served
        await CollectAsync();
        if (time.GetElapsedTime(_periodBegan) >= ReportPeriod)
        {
            _periodBegan = time.GetTimestamp();
            _tried.Clear();
        }
        var started = new List<Task>();
        foreach (KnownDefinition definition in KnownDefinition.All(definitions))
        {
            if (definition.Object.Metadata is { DeletionTimestamp: not null, Finalizers: { } finalizers, Uid: { } uid }
                && finalizers.Contains(DefinitionStatus.Finalizer) && !_running.ContainsKey(uid))
                started.Add(_running[uid] = CleanAsync(definition, replacesError: _tried.Add(uid), cancellationToken));
        }
        using var over = new CancellationTokenSource(MaxWait, time);
        foreach (Task task in started)
            await task.WaitAsync(over.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return await CollectAsync();
    }

    /// <summary>Forgets the tasks that have ended.</summary>
    /// <returns>Whether all have ended, and released their definitions.</returns>
    private async ValueTask<bool> CollectAsync()
    {
        bool isComplete = true;
        foreach (var (uid, task) in _running.Where(r => r.Value.IsCompleted).ToList())
        {
            _running.Remove(uid);
            try
            {
                isComplete &= await task;
            }
            catch (StatusException)
            {
                isComplete = false;
            }
        }
        return isComplete && _running.Count == 0;
    }

    private async Task<bool> CleanAsync(KnownDefinition definition, bool replacesError, CancellationToken cancellationToken)
    {
        if (IsPending(definition.Object))
            await UpdateStatusAsync(definition, ReportStart, cancellationToken);
        int left = 0;
        string? failure = null;
        if (definition.Object.Status.IsServed() && !DefinitionServing.IsBuiltIn(definition))
        {
            if (serving.Find(definition) is not { } resource)
                return false; // there may be objects
            try
            {
                await DeleteAllAsync(definition, resource, cancellationToken);
            }
            catch (StatusException e)
            {
                failure = e.Message; // perhaps its conversion webhook fails
            }
            left = (await reader.FreshSnapshotAsync(resource, cancellationToken)).Items.Count;
        }
        await UpdateStatusAsync(definition, obj => Report(obj, definition, left, failure, replacesError), cancellationToken);
        return left == 0;
    }

    private static bool IsPending(CustomResourceDefinition definition) =>
        definition.Status?.Conditions?.Any(c => c.Reason == DefinitionStatus.DeletionPending) == true;

    private void ReportStart(ApiObject obj)
    {
        if (obj.As<CustomResourceDefinition>() is var current && IsPending(current))
            obj.Set(current.With(DefinitionStatus.Terminating, true, InProgress, InProgressMessage, time.GetUtcNow()));
    }

    private async Task UpdateStatusAsync(KnownDefinition definition, Action<ApiObject> change, CancellationToken cancellationToken)
    {
        try
        {
            await writer.UpdateAsync(null, CustomResourceDefinitionResource.Descriptor, "", definition.Name, change, cancellationToken,
                "status");
        }
        catch (StatusException e) when (e.IsNotFound)
        {
            // Another server has released it.
        }
    }

    private async Task DeleteAllAsync(KnownDefinition definition, ResourceDescriptor resource, CancellationToken cancellationToken)
    {
        ObjectSnapshot objects = await reader.FreshSnapshotAsync(resource, cancellationToken);
        // Another server may have released the definition. The objects of the next one with that name have the same keys.
        ApiObject? now = await reader.GetFreshAsync(CustomResourceDefinitionResource.Descriptor, "", definition.Name, cancellationToken);
        if (now?.Metadata.Uid != definition.Object.Metadata!.Uid)
            return;
        var options = new ParallelOptions { MaxDegreeOfParallelism = Parallel, CancellationToken = cancellationToken };
        await System.Threading.Tasks.Parallel.ForEachAsync(objects.Items.Range(), options, async (obj, stop) =>
        {
            ObjectMetadata metadata = obj.ToObject().Metadata;
            if (metadata.IsBeingDeleted)
                return;
            try
            {
                await writer.DeleteAsync(null, resource, obj.Namespace, obj.Name,
                    new DeleteOptions { Preconditions = new() { Uid = metadata.Uid } }, stop);
            }
            catch (StatusException e) when (e.IsNotFound || e.IsConflict)
            {
                // deleted or changed by another; the next pass sees what is left
            }
        });
    }

    private void Report(ApiObject obj, KnownDefinition definition, int left, string? failure, bool replacesError)
    {
        if (obj.Metadata.Uid != definition.Object.Metadata!.Uid)
            return; // another server has released it, and this is a new one
        var current = obj.As<CustomResourceDefinition>();
        string? reported = replacesError ? null : current.Status?.Conditions?.FirstOrDefault(c => c.Reason == Failed)?.Message;
        var (reason, message) = (left, failure) switch
        {
            (0, _) => ("InstanceDeletionCompleted", "removed all instances"),
            (_, null) => (InProgress, InProgressMessage),
            _ => (Failed, reported ?? $"could not issue all deletes: {failure}"),
        };
        obj.Set(current.With(DefinitionStatus.Terminating, left > 0, reason, message, time.GetUtcNow()));
        if (left == 0)
            obj.Metadata.Finalizers = [.. obj.Metadata.Finalizers.Where(f => f != DefinitionStatus.Finalizer)];
    }
}
