using MiniKube.ControlPlane.ApiServer.CustomResources;
using MiniKube.ControlPlane.ApiServer.FlowControl;
using MiniKube.ControlPlane.ApiServer.Http.Pipeline;
using MiniKube.ControlPlane.ApiServer.Http.Reading;
using MiniKube.ControlPlane.ApiServer.Identity;
using MiniKube.ControlPlane.ApiServer.Objects.Protections;
using MiniKube.ControlPlane.ApiServer.Registry;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Requests.Protections;
using MiniKube.Machinery.Hosting.Streams;
using MiniKube.Machinery.Limits;

namespace MiniKube.ControlPlane.ApiServer.Protections.Users;

/// <summary>The stages that keep one user from taking what the requests of others need.</summary>
internal sealed class UserLimits(TimeProvider time)
{
    public static readonly Limit Seats = new("seats-per-user", 0, "seats")
    {
        IsForTenants = true,
        Amount = "a quarter of the server's seats",
        Rule = "One user's part of the seats in each priority level, parked requests included. Further requests wait in "
            + "their queue, and get 429 after 15 seconds.",
        InKubernetes = "Flows are served fairly, but one user can have all seats while others have no requests.",
    };

    private const string ControllerManager = "system:kube-controller-manager";

    private readonly RequestShares _shares = new();
    private readonly ForwardingPace _pace = new(time);
    private readonly InputTurns _sessions = new();
    private readonly WriteTurns _writes = new(Environment.ProcessorCount, time);
    private readonly WebhookWaits _webhooks = new(time);

    /// <summary>Counts the request, and what later stages report of its memory, until it is complete.</summary>
    public async Task CountAsync(Exchange e, Handler next)
    {
        using RequestShares.Share share = _shares.Open(e.User, e.Context is null ? "aggregated" : ShareOf(e.Context));
        if (e.Query is not null)
            e.Context!.Features.Set<IRequestMemory>(share);
        else if (e.Verb == "watch")
            e.Context?.Features.Set<IEncodingScheduler>(share);
        if (e.IsLongRunning || (e.Context is null && e.Http.Request.Headers.Upgrade.Count > 0))
            share.EnterStream(e.Context is null ? 1 : RequestShares.WeightOfStream(e.Http.Request.Query));
        if (e.Context is null || RequestVerbs.IsForwarded(e.Info.Subresource))
        {
            share.EnterForwarded();
            _sessions.Limit(e.Http, Callers.KeyOf(e.User));
            await _pace.WaitAsync(e.User, e.Http.RequestAborted);
        }
        await next(e);
    }

    /// <summary>Gives a large request a thread of its own, and frees the seats of one that waits for another server.</summary>
    public Task WatchSeatsAsync(Exchange e, Handler next)
    {
        if (e.Admitted is not { } admitted)
            return next(e);
        if (admitted.Seats >= FlowGate.SeatsOfLargeRequest)
        {
            SpareThreads.Add(1);
            admitted.Ended = () => SpareThreads.Add(-1);
        }
        if (e.Query is not null && _webhooks.For(e.Context!, admitted) is { } wait)
            e.Context!.Features.Set(wait);
        return e.Context is null || MayWaitWithoutSeats(e.Context) ? admitted.WaitForOtherServerAsync(next(e), time) : next(e);
    }

    public Task TakeTurnAsync(Exchange e, Handler next)
    {
        return e is { Query: not null, Admitted: { } admitted } ? _writes.RunAsync(e.Context!, admitted, WriteAsync) : WriteAsync();

        Task WriteAsync()
        {
            if (e.Query is not null)
                DocumentRules.Hold(e.Context!, e.Body);
            return next(e);
        }
    }

    internal static string? ShareOf(RequestContext c) =>
        RequestVerbs.IsWrite(c.Verb) && Callers.IsControlPlane(c.User) ? $"in {c.Namespace}"
        : c.Resource.Strategy is CustomResourceStrategy ? "custom" : null;

    /// <summary>A webhook that hangs would occupy all seats of a component that uses all resources, and of the controller manager, which
    /// creates hundreds of pods at a time. Conversions for readers, and bodies, have memory limits of their own.</summary>
    internal static bool MayWaitWithoutSeats(RequestContext c) => c is { Verb: "create", User.Name: ControllerManager }
        || (c.Resource.StoredAs?.Converter is not null && Callers.IsComponent(c.User));
}
