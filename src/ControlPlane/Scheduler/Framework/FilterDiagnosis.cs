namespace MiniKube.ControlPlane.Scheduler.Framework;

/// <summary>Why no node can run a pod: the rejections by node, and the plugins.</summary>
public sealed class FilterDiagnosis
{
    private readonly Dictionary<string, PluginStatus> _byNode = new(StringComparer.Ordinal);

    public FilterDiagnosis(ClusterSnapshot snapshot) => Snapshot = snapshot;

    public ClusterSnapshot Snapshot { get; }

    public IReadOnlyDictionary<string, PluginStatus> ByNode => _byNode;

    /// <summary>The status of nodes that were not evaluated.</summary>
    public PluginStatus Absent { get; set; } = new(PluginCode.UnschedulableAndUnresolvable, []);

    /// <summary>Why the pod was rejected before nodes were evaluated, or empty.</summary>
    public string PreFilterMessage { get; init; } = "";

    /// <summary>The result of PostFilter, or empty if it did not run.</summary>
    public string PostFilterMessage { get; set; } = "";

    /// <summary>The plugins that rejected nodes.</summary>
    public HashSet<string> Plugins { get; } = new(StringComparer.Ordinal);

    /// <summary>The distinct causes for which nodes were rejected.</summary>
    public IReadOnlySet<(string Plugin, RejectionKind Kind)> Causes() =>
        Snapshot.Nodes.Select(node => For(node.Name)).Select(status => (status.Plugin, status.Kind)).ToHashSet();

    public PluginStatus For(string node) => _byNode.GetValueOrDefault(node, Absent);

    public void Reject(string node, PluginStatus status)
    {
        _byNode[node] = status;
        if (status.Plugin.Length > 0) Plugins.Add(status.Plugin);
    }

    /// <summary>The message for the user: <c>0/3 nodes are available: 1 node(s) were unschedulable, 2 Insufficient cpu.</c></summary>
    public string Describe() => PostFilterMessage.Length > 0 ? $"{DescribeFilters()} {PostFilterMessage}" : DescribeFilters();

    /// <summary>The message without the result of PostFilter.</summary>
    public string DescribeFilters()
    {
        if (Snapshot.Nodes.Count == 0) return "no nodes available to schedule pods";
        var text = $"0/{Snapshot.Nodes.Count} nodes are available:";
        var reasons = PreFilterMessage.Length > 0 ? PreFilterMessage : string.Join(", ", Histogram());
        return reasons.Length > 0 ? $"{text} {reasons}." : text;
    }

    private IEnumerable<string> Histogram()
    {
        var counts = new Dictionary<string, int>(StringComparer.Ordinal);
        foreach (var reason in _byNode.Values.SelectMany(s => s.Reasons)) counts[reason] = counts.GetValueOrDefault(reason) + 1;
        var absent = Snapshot.Nodes.Count - _byNode.Count;
        if (absent > 0)
        {
            foreach (var reason in Absent.Reasons) counts[reason] = counts.GetValueOrDefault(reason) + absent;
        }

        return counts.Select(c => $"{c.Value} {c.Key}").Order(StringComparer.Ordinal);
    }
}
