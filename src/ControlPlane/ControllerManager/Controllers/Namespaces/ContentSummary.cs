using MiniKube.ControlPlane.ControllerManager.Controllers.Monitoring;
using MiniKube.Machinery.Api;
using MiniKube.Machinery.Client.Rest;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.Namespaces;

/// <summary>Summarizes the objects of one resource in a namespace. Its size is limited, because each worker holds one.</summary>
internal sealed class ContentSummary
{
    public const int MostFinalizers = 100;
    public const int MostNames = 500;
    private const int LongestFinalizer = 317;

    /// <summary>Without a limit, the server refuses a list that conversion makes too large.</summary>
    private const int PageSize = 100_000;

    /// <summary>Includes objects that cannot be decoded.</summary>
    public int Count { get; private set; }

    /// <summary>Whether any object is not being deleted yet.</summary>
    public bool NeedsDeletion { get; private set; }

    /// <summary>Up to <see cref="MostNames"/> objects that are not being deleted yet.</summary>
    public List<(string Name, string Uid)> Names { get; } = [];

    /// <summary>The number of objects by finalizer.</summary>
    public Dictionary<string, int> Finalizers { get; } = new(StringComparer.Ordinal);

    /// <summary>Only the beginning of a very long list is read. The rest is deleted with it, or in a later pass.</summary>
    public static async Task<ContentSummary> ReadAsync(ResourceClient<PartialObject> objects, string ns,
        CancellationToken cancellationToken)
    {
        var (budget, summary) = (new MetadataBudget(), new ContentSummary());
        var measured = MetadataBudget.Measured(objects.Discarding(), (item, bytes) =>
        {
            budget.Take(bytes);
            summary.Add(item);
        });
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

    private static void AddFinalizer(Dictionary<string, int> counts, string finalizer, int added)
    {
        if (counts.TryGetValue(finalizer, out var count) || counts.Count < MostFinalizers) counts[finalizer] = count + added;
    }

    private void Add(PartialObject? item)
    {
        Count++;
        NeedsDeletion |= item is not { IsBeingDeleted: true };
        if (item is null) return;
        foreach (var finalizer in item.Finalizers.Where(f => f.Length <= LongestFinalizer)) AddFinalizer(Finalizers, finalizer, 1);
        if (Names.Count < MostNames
            && item is { IsBeingDeleted: false, Name.Length: > 0 and <= ApiLimits.NameLength, Uid.Length: <= ApiLimits.NameLength })
            Names.Add((item.Name, item.Uid));
    }
}
