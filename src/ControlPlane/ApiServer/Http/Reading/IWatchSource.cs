using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Storage.Cache;
using MiniKube.Machinery.Api.Errors;

namespace MiniKube.ControlPlane.ApiServer.Http.Reading;

/// <summary>An optional feature of a watch request that provides its events, in place of <see cref="WatchVerb.Start"/>.</summary>
public interface IWatchSource
{
    /// <exception cref="StatusException">The watch ends with this error as its only event.</exception>
    ValueTask<StartedWatch> StartAsync(KindCache cache, ObjectFilter filter, ListQuery query, CancellationToken cancellationToken);
}

/// <param name="First">The events that precede those of the queue: all objects, or the changes that the client has missed.</param>
/// <param name="Listed">The revision of the objects; 0 if they are not sent.</param>
public readonly record struct StartedWatch(IWatchEvents Queue, IReadOnlyList<WatchItem> First, long Listed);
