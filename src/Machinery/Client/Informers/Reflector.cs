using System.Text.Json;
using Microsoft.Extensions.Logging;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Tracing;

namespace MiniKube.Machinery.Client.Informers;

/// <summary>Receives the objects that a <see cref="Reflector{T}"/> lists and watches. All calls come from one loop.</summary>
public interface IReflectorSink<T>
{
    /// <summary>A list arrived. Objects that are not in it no longer exist.</summary>
    /// <param name="unreadable">Keys of objects that exist but cannot be decoded. Their last known state stays valid.</param>
    void Replace(IReadOnlyList<T> items, IReadOnlyCollection<string> unreadable);

    /// <summary>A list arrived that shows the state at this resourceVersion.</summary>
    void Replace(IReadOnlyList<T> items, IReadOnlyCollection<string> unreadable, string version) => Replace(items, unreadable);

    /// <summary>Returns the cached instance of a listed object if the version is the same, so that listing again does not double the
    /// memory use.</summary>
    T Reuse(T item) => item;

    void Apply(WatchEvent<T> change);

    /// <summary>A bookmark arrived: all changes up to this resourceVersion have been applied.</summary>
    void Reached(string version)
    {
    }

    /// <summary>Listing or watching failed. The reflector tries again by itself.</summary>
    void Failed(Exception error)
    {
    }
}

/// <summary>Selects what a reflector reads. Null selects everything.</summary>
public sealed record ReflectorScope(string? Namespace = null, string? FieldSelector = null, string? LabelSelector = null)
{
    /// <inheritdoc cref="ListOptions.Projection"/>
    public string? Projection { get; init; }

    /// <inheritdoc cref="ListOptions.SkipConversion"/>
    public bool SkipConversion { get; init; }

    /// <summary>Whether the first list must be current. Otherwise it can come from the cache of a server that is cut off from the store.
    /// </summary>
    public bool StartsCurrent { get; init; }

    /// <summary>Whether a kind that is not served, or may not be read, counts as having no objects yet. That is so during an upgrade and
    /// when an earlier release is emulated.</summary>
    public bool IsOptional { get; init; }

    internal ListOptions Options =>
        new() { FieldSelector = FieldSelector, LabelSelector = LabelSelector, Projection = Projection, SkipConversion = SkipConversion };
}

/// <summary>Lists a resource once, then watches it. A broken watch resumes from the last version seen. The resource is listed again only
/// if the server no longer has that version, reports an internal error, or sends an event that cannot be parsed.</summary>
public sealed class Reflector<T>
    where T : class, IKubeObject
{
    private const int PageSize = 500;
    private static readonly TimeSpan FirstPause = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan LongestPause = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan LongestPauseAfterRefusal = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan PauseWhileMissing = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan SteadyWatch = TimeSpan.FromSeconds(1);
    private readonly ResourceClient<T> _client;
    private readonly ReflectorScope _scope;
    private readonly IReflectorSink<T> _sink;
    private readonly ServerPresence _presence;
    private readonly TimeProvider _time;
    private readonly ILogger _log;

    // "0" accepts any version from the server's cache. Empty asks for the latest, after a version turned out to be too old.
    private string _version;
    private bool _listed;
    private bool _hasReplaced;
    private long _listedAt;
    private TimeSpan _pause = FirstPause;

    public Reflector(ResourceClient<T> client, ReflectorScope scope, IReflectorSink<T> sink, TimeProvider time, ILogger log)
        : this(client, scope, sink, new ServerPresence(), time, log)
    {
    }

    internal Reflector(ResourceClient<T> client, ReflectorScope scope, IReflectorSink<T> sink, ServerPresence presence, TimeProvider time,
        ILogger log)
    {
        (_client, _scope, _sink, _presence, _time, _log) = (client, scope, sink, presence, time, log);
        _version = scope.StartsCurrent ? "" : "0";
    }

    private string Kind => _client.Type.Kind;

    /// <summary>Runs until cancelled, and then returns. Decodes objects and calls the sink on the caller's task scheduler.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        while (!cancellationToken.IsCancellationRequested)
        {
            try
            {
                if (!_listed) await ListAsync(cancellationToken);
                await WatchAsync(cancellationToken);
            }
            catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
            {
                return;
            }
            catch (StatusException e) when (e.IsExpired || IsFromTheFuture(e))
            {
                ClientLog.Expired(_log, Kind, _version);
                // A list may expire before its last page, and a version soon after the list. Neither is requested again without a pause.
                var isEarly = !_listed || _time.GetElapsedTime(_listedAt) < SteadyWatch;
                (_listed, _version) = (false, "");
                if (isEarly) await PauseAsync(e, cancellationToken);
            }
            catch (StatusException e) when (_scope.IsOptional && e.Code is 403 or 404)
            {
                // Objects that were listed stay known, because another API server may still serve them.
                if (!_hasReplaced)
                {
                    ClientLog.KindIsMissing(_log, Kind, e.Message);
                    _sink.Replace([], [], "0");
                    _hasReplaced = true;
                }

                await Task.Delay(Jittered(PauseWhileMissing), _time, cancellationToken)
                    .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
            }
            catch (Exception e)
            {
                // The same event would fail again, for example if a webhook cannot convert an object that has been deleted since.
                if (_listed && e is StatusException { Code: 500 } or JsonException) (_listed, _version) = (false, "");
                _sink.Failed(e);
                await PauseAsync(e, cancellationToken);
            }
        }
    }

    // A server that was restored or is behind may not know a version that another server sent.
    private static bool IsFromTheFuture(StatusException e) =>
        e.Message.Contains("Too large resource version", StringComparison.OrdinalIgnoreCase);

    private async Task ListAsync(CancellationToken cancellationToken)
    {
        var items = new List<T>();
        var unreadable = new List<string>();
        ListResult<T> page;
        string? next = null;
        do
        {
            var options = _scope.Options with
            {
                ResourceVersion = next is null ? _version : null,
                Limit = _version == "0" ? null : PageSize,
                Continue = next,
            };
            page = await _client.ListAsync(_scope.Namespace, options, cancellationToken);
            items.AddRange(page.Items.Select(_sink.Reuse));
            unreadable.AddRange(page.Unreadable.Select(u => u.Key));
            next = page.Continue;
        }
        while (next is not null);

        _version = page.ResourceVersion;
        _presence.Seen();
        ClientLog.Listed(_log, Kind, items.Count, _version);
        _sink.Replace(items, unreadable, _version);
        (_listed, _hasReplaced) = (true, true);
        _listedAt = _time.GetTimestamp();
    }

    private async Task WatchAsync(CancellationToken cancellationToken)
    {
        var began = _time.GetTimestamp();
        var options = _scope.Options with
        {
            ResourceVersion = _version,
            AllowWatchBookmarks = true,
            TimeoutSeconds = Random.Shared.Next(300, 600),
        };
        await foreach (var change in _client.WatchAsync(_scope.Namespace, options, cancellationToken))
        {
            if (change.Object.ResourceVersion is { Length: > 0 } version) _version = version;
            if (change.Type != WatchEventType.Bookmark) Apply(change);
            else _sink.Reached(_version);
            _pause = FirstPause;
            _presence.Seen();
        }

        ClientLog.WatchEnded(_log, Kind, _version);
        if (_time.GetElapsedTime(began) < SteadyWatch) await Task.Delay(Jittered(_pause), _time, cancellationToken);
    }

    private void Apply(WatchEvent<T> change)
    {
        using var step = Tracer.Current?.Begin("watch",
            $"Receives the event {change.Type.ToString().ToUpperInvariant()} for {Kind} {change.Object.Name}.", StepKind.Relay)
            ?.Saw(_client.Type, change.Object);
        _sink.Apply(change);
    }

    private async Task PauseAsync(Exception error, CancellationToken cancellationToken)
    {
        var pause = error is StatusException { RetryAfter: { } asked } && asked > _pause
            ? (asked < LongestPauseAfterRefusal ? asked : LongestPauseAfterRefusal)
            : Jittered(_pause);
        ClientLog.ReflectorFailed(_log, Kind, pause, ConnectionErrors.Describe(error));
        try
        {
            if (ConnectionErrors.IsAbsence(error)) await _presence.WaitAsync(pause, _time, cancellationToken);
            else await Task.Delay(pause, _time, cancellationToken);
        }
        catch (OperationCanceledException)
        {
            return;
        }

        // Missing permissions and missing kinds seldom change within seconds.
        var longest = error is StatusException { Code: 401 or 403 or 404 or 405 } ? LongestPauseAfterRefusal : LongestPause;
        _pause = _pause * 2 < longest ? _pause * 2 : longest;
    }

    private static TimeSpan Jittered(TimeSpan pause) => pause * (1 + (Random.Shared.NextDouble() / 2));
}
