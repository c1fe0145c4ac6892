using MiniKube.ControlPlane.ControllerManager.Controllers.Monitoring;
using MiniKube.Machinery.Api;
using MiniKube.Machinery.Client.Rest;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.Namespaces;

/// <summary>Summarizes the objects of one resource in a namespace.</summary>
internal sealed class ContentSummary(IContentLimits limits)
{
    private const int LongestFinalizer = 317;

    /// <summary>Without a limit, the server refuses a list that conversion makes too large.</summary>
    private const int PageSize = 100_000;

    /// <summary>Includes objects that cannot be decoded.</summary>
    public int Count { get; private set; }

    /// <summary>Whether any object is not being deleted yet.</summary>
    public bool NeedsDeletion { get; private set; }

    /// <summary>Objects that are not being deleted yet, as many as the limits allow.</summary>
    public List<(string Name, string Uid)> Names { get; } = [];

    /// <summary>The number of objects by finalizer.</summary>
    public Dictionary<string, int> Finalizers { get; } = new(StringComparer.Ordinal);

    /// <summary>The limits may end a very long list. The rest is deleted with it, or in a later pass.</summary>
    public static async Task<ContentSummary> ReadAsync(ResourceClient<PartialObject> objects, string ns, IContentLimits limits,
        CancellationToken cancellationToken)
    {
        var summary = new ContentSummary(limits);
        var measured = limits.Observe(objects.Discarding(), summary.Add);
        try
        {
            var page = await measured.ListAsync(ns, new ListOptions { Limit = PageSize }, cancellationToken);
            // An aggregated server may return an empty page even though it has objects.
            if (summary.Count == 0 && page.Continue is not null) await measured.ListAsync(ns, null, cancellationToken);
            return summary;
        }
        catch (TooMuchMetadataException) when (summary.Count > 0)
        {
            return summary;
        }
    }

    public void AddFinalizersTo(Dictionary<string, int> totals)
    {
        foreach (var (finalizer, count) in Finalizers) AddFinalizer(totals, finalizer, count);
    }

    private void AddFinalizer(Dictionary<string, int> counts, string finalizer, int added)
    {
        if (counts.TryGetValue(finalizer, out var count) || limits.KeepsFinalizer(counts.Count)) counts[finalizer] = count + added;
    }

    private void Add(PartialObject? item)
    {
        Count++;
        NeedsDeletion |= item is not { IsBeingDeleted: true };
        if (item is null) return;
        foreach (var finalizer in item.Finalizers.Where(f => f.Length <= LongestFinalizer)) AddFinalizer(Finalizers, finalizer, 1);
        if (item is { IsBeingDeleted: false, Name.Length: > 0 and <= ApiLimits.NameLength, Uid.Length: <= ApiLimits.NameLength }
            && limits.KeepsName(Names.Count))
            Names.Add((item.Name, item.Uid));
    }
}
