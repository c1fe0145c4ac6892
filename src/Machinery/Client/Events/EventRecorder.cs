using System.Text.Json;
using System.Threading.Channels;
using Microsoft.Extensions.Logging;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Client.Rest;
using CoreEvent = MiniKube.Machinery.Api.Types.Core.Event;

namespace MiniKube.Machinery.Client.Events;

/// <summary>Writes core/v1 Events in the background. It never blocks: events are dropped while its buffer is full. Repeated events are
/// counted in one Event, and many similar ones are combined. <see cref="RunAsync"/> does the writing.</summary>
public sealed class EventRecorder : IEventRecorder
{
    private const int BufferSize = 1000;
    private const int Tries = 4;
    private readonly Channel<RecordedEvent> _buffer = Channel.CreateBounded<RecordedEvent>(
        new BoundedChannelOptions(BufferSize) { FullMode = BoundedChannelFullMode.DropWrite, SingleReader = true });

    private readonly ResourceClient<CoreEvent> _client;
    private readonly EventCorrelator _correlator;
    private readonly TimeProvider _time;
    private readonly ILogger _log;

    /// <param name="component">The source and reporting component: <c>default-scheduler</c>, <c>kubelet</c>.</param>
    /// <param name="host">The node, for components of a node.</param>
    public EventRecorder(KubeClient client, string component, string? host, TimeProvider time, ILogger log)
    {
        (_client, _time, _log) = (client.Resource<CoreEvent>(), time, log);
        _correlator = new EventCorrelator(component, host, time);
    }

    public void Event(IKubeObject about, string type, string reason, string message) =>
        _buffer.Writer.TryWrite(RecordedEvent.Of(about, type, reason, message, _time.GetUtcNow()));

    /// <summary>Writes recorded events until cancelled, and after that the remaining ones for at most a second.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        try
        {
            await foreach (var recorded in _buffer.Reader.ReadAllAsync(cancellationToken)) await SendAsync(recorded, cancellationToken);
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            using var soon = new CancellationTokenSource(TimeSpan.FromSeconds(1), _time);
            while (!soon.IsCancellationRequested && _buffer.Reader.TryRead(out var left)) await SendLastAsync(left, soon.Token);
        }
    }

    private async Task SendLastAsync(RecordedEvent recorded, CancellationToken cancellationToken)
    {
        try
        {
            await SendAsync(recorded, cancellationToken);
        }
        catch (OperationCanceledException)
        {
            // The time is up.
        }
    }

    private async Task SendAsync(RecordedEvent recorded, CancellationToken cancellationToken)
    {
        if (_correlator.Correlate(recorded) is not { } plan) return;
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                _correlator.Sent(plan, await WriteAsync(plan, cancellationToken));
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
        await _client.CreateAsync(created, cancellationToken);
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
