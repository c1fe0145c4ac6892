using System.Collections.Concurrent;
using System.Net;
using System.Text.Json;
using System.Text.Json.Nodes;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta.Validation;
using MiniKube.Machinery.Client.Informers;
using MiniKube.Machinery.Client.Rest;

namespace MiniKube.Node.Simulator.Storage;

/// <summary>Looks up the claims and snapshots from which volumes are filled, and retries the claims that wait for them.</summary>
/// <param name="retry">Gets the key of a claim whose source may have changed.</param>
internal sealed class DataSources(KubeClient client, SharedInformer<PersistentVolumeClaim> claims, SharedInformer<PersistentVolume> volumes,
    TimeProvider time, Action<string> retry)
{
    private static readonly TimeSpan WatchRetry = TimeSpan.FromSeconds(1);

    private static readonly ResourceType Snapshots =
        new() { Group = "snapshot.storage.k8s.io", Version = "v1", Kind = "VolumeSnapshot", Plural = "volumesnapshots" };

    /// <summary>The source of each claim that has no volume yet, by the claim's key.</summary>
    private readonly ConcurrentDictionary<string, (string Kind, string Key)> _waiting = new(StringComparer.Ordinal);

    private readonly TaskCompletionSource _firstSnapshot = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Whether the source is neither a claim nor a snapshot, so that a volume populator is responsible.</summary>
    public static bool NeedsPopulator(PersistentVolumeClaim claim) =>
        SourceOf(claim) is { } source && !IsSnapshot(source) && !string.IsNullOrEmpty(source.ApiGroup);

    /// <returns>Null if the claim has no source, or if its source can be used.</returns>
    public async Task<string?> WhyUnusableAsync(PersistentVolumeClaim claim, CancellationToken cancellationToken)
    {
        if (SourceOf(claim) is not { } source) return null;
        var key = $"{claim.Namespace}/{source.Name}";
        _waiting[claim.Key] = (source.Kind, key);
        var why = IsSnapshot(source)
            ? SourceChecks.OfSnapshot(claim, source.Name, await FindSnapshotAsync(claim.Namespace, source.Name, cancellationToken))
            : CheckClone(claim, source.Name, claims.Lister.Get(key));
        return why is null ? null : $"error getting handle for DataSource Type {source.Kind} by Name {source.Name}: {why}";
    }

    public void Forget(string claim) => _waiting.TryRemove(claim, out _);

    public void ClaimChanged(string key) => Changed("PersistentVolumeClaim", key);

    /// <summary>Watches snapshots from the first claim on that needs one. Their definition may be installed at any time.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        await _firstSnapshot.Task.WaitAsync(cancellationToken);
        while (true)
        {
            if (_waiting.Any(claim => claim.Value.Kind == Snapshots.Kind)) await WatchSnapshotsAsync(cancellationToken);
            await Task.Delay(WatchRetry, time, cancellationToken);
        }
    }

    /// <summary>The API server fills both fields, but a claim that an earlier release has stored may have only one.</summary>
    private static TypedObjectReference? SourceOf(PersistentVolumeClaim claim) => claim.Spec?.DataSourceRef
        ?? (claim.Spec?.DataSource is { } source ? new() { ApiGroup = source.ApiGroup, Kind = source.Kind, Name = source.Name } : null);

    private static bool IsSnapshot(TypedObjectReference source) => source.ApiGroup == Snapshots.Group && source.Kind == Snapshots.Kind;

    private string? CheckClone(PersistentVolumeClaim claim, string name, PersistentVolumeClaim? source) =>
        SourceChecks.OfClaim(claim, name, source, volumes.Lister.Get(source?.Spec?.VolumeName ?? ""));

    private void Changed(string kind, string key)
    {
        foreach (var (claim, source) in _waiting)
        {
            if (source == (kind, key)) retry(claim);
        }
    }

    private async Task<JsonNode?> FindSnapshotAsync(string ns, string name, CancellationToken cancellationToken)
    {
        _firstSnapshot.TrySetResult();
        if (NameRules.Dns1123Subdomain(name) is not null) return null;
        var response = await client.Raw.SendAsync(HttpMethod.Get, $"{Snapshots.Path(ns)}/{name}", default, null, null, cancellationToken);
        return response.Status == HttpStatusCode.NotFound ? null : JsonNode.Parse(response.EnsureSuccess().Body);
    }

    /// <summary>A watch without a version begins with all existing objects, so no change is missed between two watches.</summary>
    private async Task WatchSnapshotsAsync(CancellationToken cancellationToken)
    {
        try
        {
            await foreach (var change in client.Metadata(Snapshots).WatchAsync(null, new(), cancellationToken))
                Changed(Snapshots.Kind, change.Object.Key);
        }
        catch (Exception e) when (e is StatusException or HttpRequestException or IOException or JsonException)
        {
            // The definition is not installed, or the server cannot be reached. The caller tries again.
        }
    }
}
