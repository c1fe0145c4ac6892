using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Discovery;
using MiniKube.Machinery.Client.Informers;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.EndpointSlices;

/// <summary>Removes endpoints whose pod no longer has their address. The owner of a Service can stop the regular updates of its endpoints,
/// for example by removing the selector. Its traffic would then reach whichever pods get these addresses next, in any namespace.
/// </summary>
internal sealed class StaleEndpoints(ILister<Pod> pods)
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
    public EndpointSlice? RemoveFrom(EndpointSlice slice) => RemoveFrom(slice, e => e.Addresses.All(ip => IsCurrent(e.TargetRef, ip)));

    /// <returns>Null if nothing is stale.</returns>
    public static EndpointSlice? RemoveFrom(EndpointSlice slice, Func<Endpoint, bool> isCurrent)
    {
        Endpoint[] current = [.. (slice.Endpoints ?? []).Where(isCurrent)];
        return current.Length < slice.Endpoints?.Count ? slice with { Endpoints = current } : null;
    }

    /// <returns>Null if nothing is stale.</returns>
    public Endpoints? RemoveFrom(Endpoints endpoints)
    {
        if (Addresses(endpoints).All(a => IsCurrent(a.TargetRef, a.Ip))) return null;
        var subsets = endpoints.Subsets!
            .Select(s => s with { Addresses = Current(s.Addresses), NotReadyAddresses = Current(s.NotReadyAddresses) });
        return endpoints with { Subsets = [.. subsets.Where(s => s.Addresses?.Count + s.NotReadyAddresses?.Count > 0)] };
    }

    public static IEnumerable<EndpointAddress> Addresses(Endpoints endpoints) =>
        (endpoints.Subsets ?? []).SelectMany(s => (s.Addresses ?? []).Concat(s.NotReadyAddresses ?? []));

    private EndpointAddress[] Current(IReadOnlyList<EndpointAddress>? all) => [.. (all ?? []).Where(a => IsCurrent(a.TargetRef, a.Ip))];

    private bool IsCurrent(ObjectReference? target, string ip) => target is not { Kind: "Pod", Name: { } name, Uid: not null }
        || (pods.Get(target.Namespace, name) is { IsTerminal: false } pod && pod.Metadata?.Uid == target.Uid
            && IpFamily.All.Any(f => f.AddressOf(pod) is { } own && EndpointRules.Canonical(own) == EndpointRules.Canonical(ip)));
}
