using System.Net;
using System.Text.Json.Nodes;
using MiniKube.Testing.Connecting;
using MiniKube.Testing.Objects;

namespace MiniKube.Testing.Waiting;

/// <summary>Follows some objects until they are as expected: lists them, and then watches.</summary>
/// <param name="goal">Completes "waiting for pod/web …".</param>
/// <param name="isMet">May throw, which counts as false.</param>
internal sealed class Wait(Selection selection, string goal, Func<IReadOnlyList<JsonNode>, bool> isMet)
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);

    private readonly SortedDictionary<string, JsonNode> _objects = new(StringComparer.Ordinal);

    public Selection Selection => selection;

    public string Goal => goal;

    /// <summary>The objects as they were last seen, ordered by namespace and name.</summary>
    public IReadOnlyList<JsonNode> Objects => [.. _objects.Values];

    /// <summary>What the last check has thrown.</summary>
    public Exception? Error { get; private set; }

    /// <summary>The objects are checked once more after the timeout, so a slow watch cannot make the wait fail.</summary>
    /// <returns>False if the time is up.</returns>
    public async Task<bool> RunAsync(ApiConnection api, TimeSpan timeout, CancellationToken cancellationToken)
    {
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        deadline.CancelAfter(timeout.OrInfinite());
        while (true)
        {
            var isLast = deadline.IsCancellationRequested;
            var version = await ListAsync(api, cancellationToken).ConfigureAwait(false);
            if (Check()) return true;
            if (isLast) return false;
            try
            {
                if (version is not null && await WatchAsync(api, version, deadline.Token).ConfigureAwait(false)) return true;
                await Task.Delay(Pause, deadline.Token).ConfigureAwait(false);
            }
            catch (Exception e) when (e is OperationCanceledException or TestClusterException { StatusCode: not null })
            {
                // The next list shows the state, or fails for the same reason.
                cancellationToken.ThrowIfCancellationRequested();
            }
        }
    }

    private static string KeyOf(JsonNode item) => $"{item.Text("metadata", "namespace")}/{item.Text("metadata", "name")}";

    /// <returns>The resource version of the list, or null if the definition of the resource has been deleted.</returns>
    private async Task<string?> ListAsync(ApiConnection api, CancellationToken cancellationToken)
    {
        _objects.Clear();
        try
        {
            var list = await api.SendAsync(HttpMethod.Get, selection.ListPath, null, cancellationToken).ConfigureAwait(false);
            foreach (var item in selection.ItemsOf(list)) _objects[KeyOf(item)] = item;
            return list.Text("metadata", "resourceVersion");
        }
        catch (TestClusterException e) when (e.StatusCode == HttpStatusCode.NotFound)
        {
            return null;
        }
    }

    /// <returns>False if the watch has ended.</returns>
    private async Task<bool> WatchAsync(ApiConnection api, string version, CancellationToken cancellationToken)
    {
        var path = $"{selection.ListPath}&watch=true&resourceVersion={version}";
        await foreach (var change in api.WatchAsync(path, cancellationToken).ConfigureAwait(false))
        {
            if (change.Text("type") == "ERROR" || change["object"] is not { } item) return false;
            change.AsObject().Remove("object");
            if (change.Text("type") == "DELETED") _objects.Remove(KeyOf(item));
            else _objects[KeyOf(item)] = item;
            if (Check()) return true;
        }

        return false;
    }

    private bool Check()
    {
        try
        {
            Error = null;
            return isMet(Objects);
        }
        catch (Exception e)
        {
            // A predicate often reads a member that does not exist yet.
            Error = e;
            return false;
        }
    }
}
