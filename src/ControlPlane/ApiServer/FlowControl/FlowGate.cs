using Microsoft.AspNetCore.Http;
using MiniKube.ControlPlane.ApiServer.Identity;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;

namespace MiniKube.ControlPlane.ApiServer.FlowControl;

/// <summary>Admits requests: finds the flow schema of each, and waits until its priority level has seats for it.</summary>
public sealed class FlowGate(FlowConfiguration configuration, SeatDispatcher dispatcher, TimeProvider time)
{
    internal const int SeatsOfLargeRequest = 4;

    /// <summary>The message for a request that is refused because of <see cref="SeatDispatcher.UserShare"/>.</summary>
    public string? ShareRefusal { get; init; }

    /// <summary>If set, priority and fairness is disabled, and these limits apply instead.</summary>
    public InFlightLimits? Replacement { get; init; }

    internal InFlightMetrics? InFlight { get; init; }

    /// <summary>Returns when the request may be served. Its seats are in use until the result is disposed.</summary>
    /// <param name="extraWork">Work that the request causes after its response, such as events for watches.</param>
    /// <exception cref="StatusException">429.</exception>
    public async ValueTask<AdmittedRequest> EnterAsync(HttpContext http, FlowRequest request, int seats, TimeSpan extraWork = default)
    {
        if (Replacement is { } limits)
            return new AdmittedRequest(limits.Enter(request) + InFlight?.Enter(request.Verb)) { IsSmall = seats <= 1 };
        CompiledSchema schema = Classify(http, request);
        FlowSeries series = schema.Series;
        Seat? seat = null;
        if (schema.Level is { } level)
        {
            ValueTask<Seat> entering = dispatcher.EnterAsync(level, schema.FlowOf(request), Callers.KeyOf(request.User), seats,
                http.RequestAborted);
            seat = entering.IsCompletedSuccessfully ? await entering : await WaitAsync(entering, series);
            seat.ExtraWork = extraWork;
        }
        series.Dispatched.Increment();
        series.Executing.Increment();
        var admitted = new AdmittedRequest(seat, series, seat is null ? 0 : seats, InFlight?.Enter(request.Verb)) { IsSmall = seats <= 1 };
        if (seat is not null)
            http.Features.Set(admitted);
        return admitted;
    }

    /// <summary>For a request that needs no seats: names its flow schema and priority level in the response.</summary>
    internal void Label(HttpContext http, in FlowRequest request)
    {
        if (Replacement is null)
            Classify(http, request);
    }

    /// <summary>Finds the flow schema of a request, and names it and its priority level in the response. Never waits.</summary>
    internal CompiledSchema Classify(HttpContext http, in FlowRequest request)
    {
        CompiledSchema schema = Find(configuration.Current(), request);
        http.Response.Headers["X-Kubernetes-PF-FlowSchema-UID"] = schema.Schema.Uid;
        http.Response.Headers["X-Kubernetes-PF-PriorityLevel-UID"] = schema.LevelUid;
        return schema;
    }

    private static CompiledSchema Find(IReadOnlyList<CompiledSchema> schemas, in FlowRequest request)
    {
        for (int i = 0; i < schemas.Count - 1; i++)
            if (schemas[i].Matches(request))
                return schemas[i];
        return schemas[^1];
    }

    private async ValueTask<Seat> WaitAsync(ValueTask<Seat> entering, FlowSeries series)
    {
        long begun = time.GetTimestamp();
        series.Waiting.Increment();
        try
        {
            return await entering;
        }
        catch (SeatRefusedException e)
        {
            series.Reject(e.Reason);
            throw e.IsAtShare && ShareRefusal is not null ? ApiErrors.TooManyRequests(ShareRefusal) : ApiErrors.TooManyRequests();
        }
        finally
        {
            series.Waiting.Add(-1);
            series.Wait.Observe(time.GetElapsedTime(begun).TotalSeconds);
        }
    }
}

/// <summary>A request that is being served.</summary>
public sealed class AdmittedRequest : IDisposable
{
    private static readonly TimeSpan SeatsWhileWaiting = TimeSpan.FromSeconds(1);

    private readonly Seat? _seat;
    private FlowSeries? _series;
    private Action? _leave;
    private TimeSpan _waitLeft = SeatsWhileWaiting;

    internal AdmittedRequest(Seat? seat, FlowSeries series, int seats = 0, Action? leave = null) =>
        (_seat, _series, Seats, _leave) = (seat, series, seats, leave);

    /// <summary>A request that has no seats, because priority and fairness is disabled.</summary>
    internal AdmittedRequest(Action? leave) => _leave = leave;

    /// <summary>The estimated cost; zero if the request is exempt.</summary>
    public int Seats { get; }

    /// <summary>Whether the request has the lowest estimated cost. Unlike <see cref="Seats"/>, this covers exempt requests.</summary>
    public bool IsSmall { get; init; }

    /// <summary>Called once, when the seats are given up.</summary>
    internal Action? Ended { get; set; }

    /// <summary>Waits for work that another server does, and makes the seats free if that takes long. Otherwise a server that never
    /// responds would occupy all seats of its clients, such as the controller manager.</summary>
    public async Task WaitForOtherServerAsync(Task work, TimeProvider time)
    {
        await work.WaitAsync(SeatsWhileWaiting, time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!work.IsCompleted)
            Dispose();
        await work;
    }

    /// <summary>Waits for something that the client can delay. After a second in total, the request is parked during each wait.
    /// Otherwise a few users that read slowly would occupy all seats of their levels for minutes.</summary>
    public static Task WaitForClientAsync(HttpContext http, Task work, TimeProvider time) =>
        !work.IsCompleted && http.Features.Get<AdmittedRequest>() is { _series: not null } admitted ? admitted.WaitAsync(work, time) : work;

    private async Task WaitAsync(Task work, TimeProvider time)
    {
        if (_waitLeft is { Ticks: > 0 } left)
        {
            long begun = time.GetTimestamp();
            await work.WaitAsync(left, time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            _waitLeft = work.IsCompleted ? left - time.GetElapsedTime(begun) : TimeSpan.Zero;
        }
        if (!work.IsCompleted)
        {
            Park();
            await work;
            _seat?.Resume();
        }
        await work;
    }

    /// <summary>Frees the seats for other users while the request waits for the task.</summary>
    /// <exception cref="StatusException">429: the request did not get its seats back.</exception>
    public async Task ParkUntilAsync(Task happened, CancellationToken cancellationToken)
    {
        Park();
        await happened;
        await ReenterAsync(cancellationToken);
    }

    internal void Park() => _seat?.Park();

    /// <summary>A parked request whose response has not begun waits for its seats like a new one. Otherwise a user could park many
    /// requests and start them all at once.</summary>
    /// <exception cref="StatusException">429.</exception>
    internal async Task ReenterAsync(CancellationToken cancellationToken)
    {
        try
        {
            if (_seat is not null)
                await _seat.ReenterAsync(cancellationToken);
        }
        catch (SeatRefusedException e)
        {
            _series?.Reject(e.Reason);
            throw ApiErrors.TooManyRequests();
        }
    }

    /// <summary>Makes the seats free again. A watch does this when its first events are sent.</summary>
    public void Dispose()
    {
        Interlocked.Exchange(ref _leave, null)?.Invoke();
        if (Interlocked.Exchange(ref _series, null) is not { } series)
            return;
        _seat?.Dispose();
        Ended?.Invoke();
        series.Executing.Add(-1);
    }
}
