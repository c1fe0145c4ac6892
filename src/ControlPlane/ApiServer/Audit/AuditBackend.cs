using System.Buffers;
using Microsoft.Extensions.Logging;
using MiniKube.ControlPlane.ApiServer.Configuration;
using MiniKube.ControlPlane.ApiServer.Identity;
using MiniKube.ControlPlane.ApiServer.Webhooks;
using MiniKube.Machinery.Hosting.Metrics;

namespace MiniKube.ControlPlane.ApiServer.Audit;

/// <summary>Where events go. Thread-safe.</summary>
public interface IAuditSink
{
    /// <param name="events">Each is one line of JSON, without its end.</param>
    /// <exception cref="IOException">The events were not written.</exception>
    Task WriteAsync(IReadOnlyList<byte[]> events, CancellationToken cancellationToken);
}

/// <summary>Posts events as an <c>EventList</c>.</summary>
public sealed class AuditWebhook(ConfiguredServer server) : IAuditSink
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);

    public async Task WriteAsync(IReadOnlyList<byte[]> events, CancellationToken cancellationToken)
    {
        var list = new ArrayBufferWriter<byte>(events.Sum(e => e.Length + 1) + 128);
        list.Write("""{"kind":"EventList","apiVersion":"audit.k8s.io/v1","metadata":{},"items":["""u8);
        for (int i = 0; i < events.Count; i++)
        {
            if (i > 0) list.Write(","u8);
            list.Write(events[i]);
        }
        list.Write("]}"u8);
        try
        {
            await server.PostAsync(list.WrittenMemory, Timeout, cancellationToken);
        }
        catch (WebhookException e)
        {
            throw new IOException(e.Message, e);
        }
    }
}

/// <summary>Counts the events that a backend has lost, and logs why, at most once in ten seconds.</summary>
internal sealed partial class AuditLosses(string plugin, Instruments instruments)
{
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(10);

    private readonly MetricValue _count = instruments.Metrics.Counter("apiserver_audit_error_total",
        "Counter of audit events that failed to be audited properly. Plugin identifies the plugin affected by the error.", "plugin")
        .With(plugin);

    private long _logged;

    public void Add(int events, string reason)
    {
        _count.Add(events);
        long last = Interlocked.Read(ref _logged);
        if ((last == 0 || instruments.Time.GetElapsedTime(last) >= Pause)
            && Interlocked.CompareExchange(ref _logged, instruments.Time.GetTimestamp(), last) == last)
            Lost(instruments.Log, plugin, (long)_count.Value, reason);
    }

    [LoggerMessage(401, LogLevel.Error, "Error in audit plugin '{Plugin}', {Count} events lost so far: {Reason}")]
    private static partial void Lost(ILogger log, string plugin, long count, string reason);
}

/// <summary>Passes events to a sink, at once or in batches. Failures are counted and logged.</summary>
internal interface IAuditBackend
{
    /// <returns>False if the event is lost, and its request should not be handled without it.</returns>
    ValueTask<bool> AddAsync(byte[] line, AuditedRequest request);

    /// <inheritdoc cref="IAuditBacklog.RefusalFor"/>
    string? RefusalFor(UserInfo user) => null;

    /// <summary>Works in the background until it is cancelled, if it has to.</summary>
    Task RunAsync(CancellationToken cancellationToken) => Task.CompletedTask;
}

/// <summary>Limits the events that wait for a blocking backend.</summary>
public interface IAuditBacklog
{
    /// <summary>Why further requests of the user must be refused, or null.</summary>
    string? RefusalFor(UserInfo user);

    /// <summary>Counts an event until the result is disposed.</summary>
    IDisposable Add(UserInfo user, int bytes);
}

/// <summary>The request waits until its event is written, even if its client has disconnected. The events of an admitted request are never
/// dropped for lack of room, so that a client cannot hide them.</summary>
internal sealed class BlockingBackend(IAuditSink sink, AuditLosses losses, bool isStrict, IAuditBacklog? backlog) : IAuditBackend
{
    public string? RefusalFor(UserInfo user) => backlog?.RefusalFor(user);

    public async ValueTask<bool> AddAsync(byte[] line, AuditedRequest request)
    {
        bool isDropped = !request.IsAdmitted && RefusalFor(request.Attributes.User) is not null;
        using IDisposable? waiting = backlog?.Add(request.Attributes.User, line.Length);
        try
        {
            if (isDropped) throw new IOException("too many events are waiting");
            await sink.WriteAsync([line], CancellationToken.None);
            return true;
        }
        catch (IOException e)
        {
            losses.Add(1, e.Message);
            return !isStrict;
        }
    }
}
