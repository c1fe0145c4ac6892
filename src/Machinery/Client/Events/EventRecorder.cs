using System.Text.Json;
using Microsoft.Extensions.Logging;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Client.WorkQueues;
using MiniKube.Machinery.Client.WorkQueues.Orders;
using MiniKube.Machinery.Tracing;
using CoreEvent = MiniKube.Machinery.Api.Types.Core.Event;

namespace MiniKube.Machinery.Client.Events;

/// <summary>Writes core/v1 Events in the background. It never blocks: events are dropped while its buffer is full. Repeated events are
/// counted in one Event, and many similar ones are combined. <see cref="RunAsync"/> does the writing.</summary>
public sealed class EventRecorder : IEventRecorder
{
    /// <summary>While the buffer is full, only namespaces that have less than an equal share of it can add events.</summary>
    private const int BufferSize = 1000;
    private const int Tries = 4;
    private readonly Lock _gate = new();
    private readonly Lock _correlatorGate = new();
    private readonly Dictionary<string, Queue<RecordedEvent>> _buffer = new(StringComparer.Ordinal);
    private readonly WorkQueue<string> _namespaces;
    private readonly ResourceClient<CoreEvent> _client;
    private readonly EventCorrelator _correlator;
    private readonly TimeProvider _time;
    private readonly ILogger _log;
    private int _count;

    /// <param name="component">The source and reporting component: <c>default-scheduler</c>, <c>kubelet</c>.</param>
    /// <param name="host">The node, for components of a node.</param>
    public EventRecorder(KubeClient client, string component, string? host, TimeProvider time, ILogger log)
    {
        (_client, _time, _log) = (client.Resource<CoreEvent>(), time, log);
        _correlator = new EventCorrelator(component, host, time);
        _namespaces = new WorkQueue<string>(new KeysInTurns<string>(ns => ns, time), time);
    }

    public void Event(IKubeObject about, string type, string reason, string message)
    {
        var recorded = RecordedEvent.Of(about, type, reason, message, _time.GetUtcNow());
        var ns = recorded.About.Namespace ?? "";
        if (type == "Warning") TraceStep.Current?.About(recorded.About.Kind, ns, recorded.About.Name).Fail(recorded.Message);
        lock (_gate)
        {
            var events = _buffer.GetValueOrDefault(ns);
            if (_count >= BufferSize && events?.Count * _buffer.Count >= BufferSize) return;
            if (events is null) _buffer[ns] = events = new Queue<RecordedEvent>();
            events.Enqueue(recorded);
            _count++;
            if (events.Count == 1) _namespaces.Add(ns);
        }
    }

    /// <summary>Writes recorded events until cancelled, and after that the remaining ones for at most a second.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        await ReconcileLoop.RunAsync(_namespaces, ReconcileLoop.OnePerGroup, SendNextAsync, _log, cancellationToken);
        using var soon = new CancellationTokenSource(TimeSpan.FromSeconds(1), _time);
        string[] left;
        lock (_gate) left = [.. _buffer.Keys];
        await Task.WhenAll(left.Select(ns => SendLastAsync(ns, soon.Token)));
    }

    private Task SendNextAsync(string ns, CancellationToken cancellationToken)
    {
        TraceStep.Current?.Dispose(); // writing an Event is not a step of a change
        return Take(ns) is { } next ? SendAsync(next, cancellationToken) : Task.CompletedTask;
    }

    private async Task SendLastAsync(string ns, CancellationToken cancellationToken)
    {
        try
        {
            while (!cancellationToken.IsCancellationRequested && Take(ns) is { } next) await SendAsync(next, cancellationToken);
        }
        catch (OperationCanceledException)
        {
            // The time is up.
        }
    }

    private RecordedEvent? Take(string ns)
    {
        lock (_gate)
        {
            if (!_buffer.TryGetValue(ns, out var events)) return null;
            if (events.Count == 1) _buffer.Remove(ns);
            else _namespaces.Add(ns);
            _count--;
            return events.Dequeue();
        }
    }

    private async Task SendAsync(RecordedEvent recorded, CancellationToken cancellationToken)
    {
        EventPlan? plan;
        lock (_correlatorGate) plan = _correlator.Correlate(recorded);
        if (plan is null) return;
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                var sent = await WriteAsync(plan, cancellationToken);
                lock (_correlatorGate) _correlator.Sent(plan, sent);
                return;
            }
            catch (HttpRequestException e) when (attempt < Tries && e is not WriteRightLostException)
            {
                await Task.Delay(TimeSpan.FromMilliseconds(250 << attempt), _time, cancellationToken);
            }
            catch (StatusException e) when (e.IsNamespaceTerminating || e.IsNotFound)
            {
                return; // the object is being deleted with its namespace
            }
            catch (Exception e) when (e is StatusException or HttpRequestException or JsonException or IOException)
            {
                ClientLog.EventDropped(_log, recorded.Reason, $"{recorded.About.Kind} {recorded.About.Namespace}/{recorded.About.Name}",
                    e.Message);
                return;
            }
        }
    }

    /// <summary>Returns the Event as it was sent. The response is not used: users can edit Events, and make them very large.</summary>
    private async Task<CoreEvent> WriteAsync(EventPlan plan, CancellationToken cancellationToken)
    {
        if (plan.IsRepeat && await TryCountAsync(plan, cancellationToken)) return plan.Event;
        var created = plan.IsRepeat ? _correlator.Recreate(plan.Event) : plan.Event;
        await _client.SendCreateAsync(created, cancellationToken);
        return created;
    }

    /// <returns>False if the Event has expired.</returns>
    private async Task<bool> TryCountAsync(EventPlan plan, CancellationToken cancellationToken)
    {
        try
        {
            await _client.SendPatchAsync(plan.Event.Namespace, plan.Event.Name, PatchKind.StrategicMerge, plan.Patch(), cancellationToken);
            return true;
        }
        catch (StatusException e) when (e.IsNotFound)
        {
            return false;
        }
    }
}
