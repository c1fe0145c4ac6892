using System.Collections.Concurrent;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using MiniKube.ControlPlane.ApiServer.Http.Pipeline;
using MiniKube.ControlPlane.ApiServer.Http.Reading;
using MiniKube.ControlPlane.ApiServer.Http.Responses;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Testing.Host.Journal;
using MiniKube.Testing.Protocol;

namespace MiniKube.Testing.Host.Faults;

/// <summary>Applies the faults of a client to its requests.</summary>
internal sealed class FaultStages(FaultSet faults, RequestJournal journal)
{
    /// <summary>A write that has waited this long for its turn goes ahead. The one before it may be waiting for it, in a webhook that the
    /// same client serves. Webhooks time out after 10 seconds by default.</summary>
    private static readonly TimeSpan MaxTurnWait = TimeSpan.FromSeconds(5);

    private readonly ConcurrentDictionary<string, SemaphoreSlim> _turns = new(StringComparer.Ordinal);

    /// <summary>The stage for all requests, discovery included.</summary>
    /// <exception cref="ConnectionAbortedException">The client is cut off.</exception>
    public void RefuseCutOff(Exchange exchange)
    {
        if (faults.All.Count == 0) return;
        var caller = Caller.Of(exchange);
        lock (faults.Gate)
        {
            if (faults.All.FirstOrDefault(fault => fault.CutsOff && fault.Concerns(caller)) is not { } crash) return;
            Mark(exchange, crash, isApplied: false);
        }

        throw new ConnectionAbortedException("A fault has cut the client off.");
    }

    /// <summary>The stage for authorized requests for resources, after their body has been read.</summary>
    public Task RunAsync(Exchange exchange, Handler next) => exchange.IsLongRunning
        ? faults.TrackAsync(exchange.Http, Caller.Of(exchange), () => ContinueAsync(exchange, next))
        : ContinueAsync(exchange, next);

    private Task ContinueAsync(Exchange exchange, Handler next)
    {
        if (exchange is { Verb: "watch", Context: { } context })
            context.Features.Set<IWatchSource>(new FaultyWatch(faults, new ClientRequest(exchange)));
        return faults.Of(Caller.Of(exchange)) is [_, ..] own ? TakeTurnAsync(new ClientRequest(exchange), own, next) : next(exchange);
    }

    private async Task TakeTurnAsync(ClientRequest request, ClientFault[] own, Handler next)
    {
        var needsTurn = request.IsWrite
            && own.Any(fault => fault.NeedsOrder && (!ClientWrites.IsRoutine(request.Exchange) || fault.Plan.Counted.Selects(request)));
        var turn = needsTurn ? _turns.GetOrAdd(request.Caller.User, _ => new SemaphoreSlim(1)) : null;
        var hasTurn = turn is not null && await turn.WaitAsync(MaxTurnWait, request.Exchange.Http.RequestAborted);
        try
        {
            RefuseCutOff(request.Exchange);
            if (request.IsWrite) await StartBeforeAsync(request, own);
            await InterceptAsync(request, own);
            await (request.IsWrite ? WriteAsync(request, own, next) : next(request.Exchange));
        }
        finally
        {
            if (hasTurn) turn!.Release();
        }
    }

    /// <summary>Starts the faults whose write this is, if it succeeds.</summary>
    private async Task StartBeforeAsync(ClientRequest request, ClientFault[] own)
    {
        foreach (var fault in own.Where(f => !f.StartsAfterWrite && Counts(f, request) && f.Writes + 1 >= f.Plan.Spec.AtWrite))
            faults.Start(fault, fault is WatchFault ? await faults.Cluster.RevisionAsync(request.Exchange.Http.RequestAborted) : 0);
    }

    private async Task InterceptAsync(ClientRequest request, ClientFault[] own)
    {
        var exists = request.IsWrite && own.Any(fault => fault.NeedsObject) && await faults.Cluster.ExistsAsync(request);
        if (FirstRefusal(request, own.Where(f => ActsOn(f, request) && (exists || !f.NeedsObject))) is not var (fault, refusal)) return;
        Mark(request.Exchange, fault, isApplied: false);
        await fault.BeforeRefusalAsync(request, faults.Cluster);
        throw refusal;
    }

    private (ClientFault Fault, StatusException Refusal)? FirstRefusal(ClientRequest request, IEnumerable<ClientFault> candidates)
    {
        lock (faults.Gate)
        {
            faults.NotifyWaiters(); // they continue when the lock is released
            foreach (var fault in candidates)
            {
                if (fault.Intercept(request) is { } refusal) return (fault, refusal);
            }

            return null;
        }
    }

    private async Task WriteAsync(ClientRequest request, ClientFault[] own, Handler next)
    {
        var http = request.Exchange.Http;
        byte[]? response = null;
        if (own.Any(fault => fault.DropsResponses)) response = await CaptureAsync(request.Exchange, next);
        else await next(request.Exchange);
        var hasSucceeded = http.Response.StatusCode < StatusCodes.Status300MultipleChoices;
        var hasChanged = hasSucceeded
            && await http.Features.GetRequiredFeature<JournaledWrite>().RecordAsync() is { Changed: true, Periodic: false };
        var dropping = hasSucceeded ? AfterSuccess(request, own, hasChanged) : [];
        if (dropping.Exists(fault => !fault.SendsResponseAtRelease))
        {
            http.Abort();
            return;
        }

        foreach (var fault in dropping) await HoldAsync(fault, http.RequestAborted);
        if (response is not null) await BodySender.SendAsync(http, response);
    }

    /// <summary>The cluster can come to rest meanwhile.</summary>
    private async Task HoldAsync(ClientFault fault, CancellationToken cancellationToken)
    {
        journal.CountHeld(1);
        try
        {
            await faults.WaitAsync(fault, long.MaxValue, Timeout.InfiniteTimeSpan, cancellationToken);
        }
        finally
        {
            journal.CountHeld(-1);
        }
    }

    /// <returns>The faults that drop the response.</returns>
    private List<ClientFault> AfterSuccess(ClientRequest request, ClientFault[] own, bool hasChanged)
    {
        lock (faults.Gate)
        {
            foreach (var fault in own.Where(f => Counts(f, request) && (hasChanged || f.Plan.Spec.OnlyChanges != true)))
            {
                if (++fault.Writes >= fault.Plan.Spec.AtWrite) faults.Start(fault, faults.Cluster.KnownRevision);
            }

            var dropping = own.Where(fault => ActsOn(fault, request) && fault.DropsResponseOf(request)).ToList();
            if (dropping.Count == 0) return dropping;
            Mark(request.Exchange, dropping[0], isApplied: true);
            foreach (var fault in dropping.Where(f => f.CutsOff)) faults.ResetStreams(fault);
            faults.NotifyWaiters();
            return dropping;
        }
    }

    private static bool Counts(ClientFault fault, ClientRequest write) => fault.WaitsFor(write.Caller) && fault.Plan.Counted.Selects(write);

    private static bool ActsOn(ClientFault fault, ClientRequest request) =>
        fault.State == FaultState.Active && fault.Concerns(request.Caller);

    private static void Mark(Exchange exchange, ClientFault fault, bool isApplied) =>
        exchange.Http.Features.Set(new FaultEffect(fault.Plan.Id, fault.Plan.Spec.Kind, isApplied));

    /// <summary>Returns the body of the response instead of sending it.</summary>
    private static async Task<byte[]> CaptureAsync(Exchange exchange, Handler next)
    {
        var features = exchange.Http.Features;
        var original = features.GetRequiredFeature<IHttpResponseBodyFeature>();
        using var body = new MemoryStream();
        var captured = new StreamResponseBodyFeature(body);
        features.Set<IHttpResponseBodyFeature>(captured);
        try
        {
            await next(exchange);
        }
        finally
        {
            await captured.CompleteAsync();
            features.Set(original);
        }

        return body.ToArray();
    }
}
