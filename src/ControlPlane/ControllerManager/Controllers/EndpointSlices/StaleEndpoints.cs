using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Discovery;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.EndpointSlices;

/// <summary>Finds and removes the endpoints of pods, for the controllers of Endpoints and EndpointSlices. An <see cref="IEndpointGuard"/>
/// decides which are stale.</summary>
internal static class StaleEndpoints
{
    /// <summary>The name of the index of EndpointSlices and Endpoints by pod UID.</summary>
    public const string ByPod = "pod";

    public static IEnumerable<string> PodUids(EndpointSlice slice) =>
        (slice.Endpoints ?? []).Select(e => e.TargetRef?.Uid).OfType<string>().Distinct();

    public static IEnumerable<string> PodUids(Endpoints endpoints) =>
        Addresses(endpoints).Select(a => a.TargetRef?.Uid).OfType<string>().Distinct();

    /// <summary>If the regular write is refused, removes the stale endpoints and then throws the refusal.</summary>
    /// <param name="report">Gets the message of a refusal, unless it is caused by an outdated cache or a terminating namespace.</param>
    public static async Task RemoveIfRefusedAsync(Task write, Func<Task> removeStale, Action<string>? report = null)
    {
        try
        {
            await write;
        }
        catch (StatusException refusal) when (!refusal.IsConflict)
        {
            if (!(refusal.IsAlreadyExists || refusal.IsNotFound || refusal.IsNamespaceTerminating)) report?.Invoke(refusal.Message);
            try
            {
                await removeStale();
            }
            catch (StatusException e) when (e.IsConflict || e.IsNotFound)
            {
                // The cache is behind. Its next event causes another attempt.
            }
            throw;
        }
    }

    /// <returns>Null if nothing is stale.</returns>
    public static EndpointSlice? RemoveFrom(EndpointSlice slice, Func<Endpoint, bool> isCurrent)
    {
        Endpoint[] current = [.. (slice.Endpoints ?? []).Where(isCurrent)];
        return current.Length < slice.Endpoints?.Count ? slice with { Endpoints = current } : null;
    }

    public static IEnumerable<EndpointAddress> Addresses(Endpoints endpoints) =>
        (endpoints.Subsets ?? []).SelectMany(s => (s.Addresses ?? []).Concat(s.NotReadyAddresses ?? []));
}
