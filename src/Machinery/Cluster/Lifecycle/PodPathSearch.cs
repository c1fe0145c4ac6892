using MiniKube.Machinery.Cluster.Observation.Machines;
using MiniKube.Machinery.Cluster.Status;

namespace MiniKube.Machinery.Cluster.Lifecycle;

internal enum PodLinkState
{
    Works,
    LosesLargePackets,

    /// <summary>Nothing arrives, and an end has no route yet, or the ends have different ones.</summary>
    Unsettled,
    DirectRouteDropped,
    TunnelBlocked,
}

/// <summary>Both directions between the pods of two machines.</summary>
internal sealed record PodLink(KnownMachine One, KnownMachine Other, PodLinkState State, bool UsesTunnel)
{
    public IEnumerable<string> Ends => [One.Name, Other.Name];

    public static IEnumerable<PodLink> Of(IReadOnlyList<PodPath> paths) =>
        from there in paths
        where string.CompareOrdinal(there.From.Name, there.To.Name) < 0
        join back in paths on (there.From, there.To) equals (back.To, back.From)
        select new PodLink(there.From, there.To, StateOf(there, back), there.Route == PodRoute.Vxlan);

    private static PodLinkState StateOf(PodPath there, PodPath back) => (there.Route, back.Route) switch
    {
        _ when there.CarriesSmall && back.CarriesSmall =>
            there.CarriesLarge && back.CarriesLarge ? PodLinkState.Works : PodLinkState.LosesLargePackets,
        (PodRoute.Direct, PodRoute.Direct) => PodLinkState.DirectRouteDropped,
        (PodRoute.Vxlan, PodRoute.Vxlan) => PodLinkState.TunnelBlocked,
        _ => PodLinkState.Unsettled,
    };
}

/// <param name="Untried">Why a machine did not take part, by its name.</param>
internal sealed record PodLinks(IReadOnlyList<PodLink> Links, IReadOnlyDictionary<string, string> Untried);

/// <summary>Finds a working path between the pods of machines: tests their routes, and moves those that are dropped to VXLAN.</summary>
/// <param name="self">The name of this machine.</param>
/// <param name="test">Tests all paths once.</param>
/// <param name="mark">Records on a Node that its direct routes are dropped, or takes that back.</param>
internal sealed class PodPathSearch(string self, Func<CancellationToken, Task<PodNetworkResult>> test,
    Func<string, bool, CancellationToken, Task> mark, TimeProvider time)
{
    /// <summary>A route or rule may have been written in the middle of a test, so a failure counts only if it repeats. A blocked tunnel
    /// fails the command, and needs more evidence.</summary>
    private const int TestsForFault = 2, TestsForBlockedTunnel = 4;

    /// <summary>A proxy can need 15 seconds to follow another one into the tunnel.</summary>
    private const int MaxTests = 15;

    /// <summary>The machines whose links are judged, and whose Nodes may be marked.</summary>
    public required IReadOnlySet<string> Subjects { get; init; }

    /// <summary>How often the links must work in a row. More than once if they may still be on the routes of another setting.</summary>
    public int TestsForSuccess { get; init; } = 1;

    public TimeSpan Pause { get; init; } = TimeSpan.FromSeconds(1);

    public async Task<PodLinks> RunAsync(CancellationToken cancellationToken)
    {
        var direct = await SettleAsync(isMarked: false, cancellationToken).ConfigureAwait(false);
        var dropped = direct.Links.Where(link => link.State == PodLinkState.DirectRouteDropped).ToList();
        if (dropped.Count == 0) return direct;
        var marked = dropped.SelectMany(link => link.Ends).Where(Subjects.Contains).Distinct().ToList();
        foreach (var machine in marked) await mark(machine, true, cancellationToken).ConfigureAwait(false);
        var tunneled = await SettleAsync(isMarked: true, cancellationToken).ConfigureAwait(false);
        // Where the tunnel does not help, the user may mend either path.
        var useless = marked.Where(machine => dropped.Where(link => link.Ends.Contains(machine))
            .All(link => tunneled.Links.Contains(link with { State = PodLinkState.TunnelBlocked, UsesTunnel = true })));
        foreach (var machine in useless) await mark(machine, false, cancellationToken).ConfigureAwait(false);
        return tunneled;
    }

    /// <summary>Repeats the test until its result no longer depends on a proxy or an agent that is catching up.</summary>
    private async Task<PodLinks> SettleAsync(bool isMarked, CancellationToken cancellationToken)
    {
        List<PodLink> last = [];
        for (var (count, same) = (1, 0); ; count++)
        {
            var result = await test(cancellationToken).ConfigureAwait(false);
            var links = PodLink.Of(result.Paths).Where(link => link.Ends.Any(Subjects.Contains)).ToList();
            (same, last) = (links.SequenceEqual(last) ? same + 1 : 1, links);
            var needed = result.Failures.ContainsKey(self) ? MaxTests
                : links.Select(link => TestsFor(link.State, isMarked)).DefaultIfEmpty(1).Max();
            if (same >= needed || count >= MaxTests) return new PodLinks(links, result.Failures);
            await Task.Delay(Pause, time, cancellationToken).ConfigureAwait(false);
        }
    }

    private int TestsFor(PodLinkState state, bool isMarked) => state switch
    {
        PodLinkState.Works => TestsForSuccess,
        PodLinkState.LosesLargePackets => TestsForFault,
        PodLinkState.DirectRouteDropped when !isMarked => TestsForFault,
        PodLinkState.TunnelBlocked => TestsForBlockedTunnel,
        _ => MaxTests,
    };
}
