using System.Text.Json.Nodes;
using MiniKube.Testing.Connecting;
using MiniKube.Testing.Protocol;

namespace MiniKube.Testing.Local;

/// <summary>Holds the place of a workload's pods: until it is disposed, the API server's calls to them go to a local program.</summary>
internal sealed class PodSession : IAsyncDisposable
{
    private const string Route = "/testing/local";

    private readonly ApiConnection _api;
    private readonly Action<string> _notice;
    private readonly CancellationTokenSource _end = new();
    private readonly IAsyncEnumerator<JsonNode> _lines;
    private Task _reading = Task.CompletedTask;
    private string? _id;
    private int _disposed;

    private PodSession(ApiConnection api, LocalRequest request, Action<string> notice)
    {
        (_api, _notice) = (api, notice);
        _lines = api.StreamAsync(HttpMethod.Post, Route, Json.From(request), _end.Token).GetAsyncEnumerator(_end.Token);
    }

    /// <summary>The last state that was read.</summary>
    public PodContainer Container { get; private set; } = null!;

    /// <summary>Returns when the container can start. Like the kubelet, it waits for missing Secrets and ConfigMaps without a limit.
    /// </summary>
    /// <param name="notice">Gets messages for the user: what is waited for, and which parts of the pod are left out.</param>
    /// <exception cref="TestClusterException">There is no such container, or another program has taken its place.</exception>
    public static async Task<PodSession> OpenAsync(ApiConnection api, LocalRequest request, Action<string> notice,
        CancellationToken cancellationToken)
    {
        var session = new PodSession(api, request, notice);
        try
        {
            await session.NextAsync(cancellationToken).ConfigureAwait(false);
            return session;
        }
        catch
        {
            await session.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>Waits until the container has changed. One call at a time; cancelling it ends the session.</summary>
    /// <exception cref="TestClusterException">The cluster has stopped.</exception>
    public Task<PodContainer> NextAsync(CancellationToken cancellationToken)
    {
        var next = ReadAsync(cancellationToken);
        _reading = next;
        return next;
    }

    /// <summary>Sets the readiness of the workload's simulated pods. Before the first call, the session has no effect on it.</summary>
    public Task SetReadyAsync(bool isReady, CancellationToken cancellationToken) =>
        _api.SendAsync(HttpMethod.Put, $"{Route}/{_id}", Json.From(new ReadinessRequest(isReady)), cancellationToken);

    /// <summary>Asks where a call of the program leads.</summary>
    public Task<CallResult> RouteAsync(CallRequest call, CancellationToken cancellationToken) =>
        _api.PostAsync<CallResult>($"{Route}-calls/{_id}", call, cancellationToken);

    /// <summary>Returns the local ports of the answers to which no connection has been led.</summary>
    public async Task<List<int>> UncalledPortsAsync(CancellationToken cancellationToken)
    {
        var ports = await _api.GetAsync<ItemList<int>>($"{Route}-calls/{_id}", cancellationToken).ConfigureAwait(false);
        return [.. ports.Items];
    }

    /// <summary>When this returns, another session can take the place.</summary>
    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _disposed, 1) != 0) return;
        await _end.CancelAsync().ConfigureAwait(false);
        await _reading.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await _lines.DisposeAsync().ConfigureAwait(false);
        _end.Dispose();
        if (_id is null) return;
        // If this fails, the cluster has stopped.
        Task release = _api.SendAsync(HttpMethod.Delete, $"{Route}/{_id}", null, CancellationToken.None);
        await release.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private async Task<PodContainer> ReadAsync(CancellationToken cancellationToken)
    {
        using var stop = cancellationToken.Register(_end.Cancel);
        while (await _lines.MoveNextAsync().ConfigureAwait(false))
        {
            var line = _lines.Current.As<SessionLine>();
            _id ??= line.Id;
            if (line.Notice is not null)
                _notice(line.Notice);
            if (line.Container is not null)
                return Container = line.Container;
        }

        _end.Token.ThrowIfCancellationRequested();
        throw new TestClusterException("The connection to the cluster was lost.");
    }
}
