namespace MiniKube.ControlPlane.ApiServer.Aggregation;

/// <summary>The resources and subresources of one APIService that appear in metrics. Their number is limited, because a server can offer
/// other names at each check. Thread-safe.</summary>
internal sealed class CountedNames
{
    public const int MaxNames = 200;

    private readonly Lock _gate = new();
    private readonly HashSet<(string Resource, string Subresource)> _names = [];

    /// <returns>False if the name is new and there are too many.</returns>
    public bool TryAdd(string resource, string subresource)
    {
        lock (_gate)
        {
            if (_names.Count < MaxNames)
                _names.UnionWith([(resource, ""), (resource, subresource)]);
            return _names.Contains((resource, subresource));
        }
    }

    public List<(string Resource, string Subresource)> All()
    {
        lock (_gate)
            return [.. _names];
    }
}
