using MiniKube.Machinery.Cluster.Network;

namespace MiniKube.Cli.Mk.Parsing;

/// <summary>A <see cref="ListChange"/> for the addresses of load balancers. Its values may overlap the saved networks.</summary>
internal static class PoolChange
{
    /// <returns>The networks of the changed pool.</returns>
    public static IReadOnlyList<string> Apply(IReadOnlyList<string> saved, IReadOnlyList<string> values)
    {
        var pool = values.Contains(ListChange.None, StringComparer.Ordinal) ? [] : saved;
        foreach (var value in values.Where(value => value is not ListChange.None))
        {
            pool = ListChange.IsRemoval(value)
                ? AddressPools.Except(pool, AddressPools.Networks(value[..^1]))
                : AddressPools.Union(pool, AddressPools.Networks(value));
        }

        return pool;
    }
}
