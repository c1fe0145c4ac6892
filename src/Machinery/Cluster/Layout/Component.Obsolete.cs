using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Machinery.Cluster;

/// <summary>The name that <see cref="Layout.Component"/> was first released with, for programs that were compiled against it. The attribute
/// hides it from compilers, because a program that imports both namespaces would otherwise find two types of this name.</summary>
[Microsoft.CodeAnalysis.Embedded]
public sealed record Component(string Name, ProcessKind Kind, IReadOnlyList<string> Reserved)
{
    public static IReadOnlyList<Component> All { get; } = [.. Layout.Component.All.Select(c => new Component(c.Name, c.Kind, c.Reserved))];

    public string Option => Current.Option;

    private Layout.Component Current => new(Name, Kind, Reserved);

    public static bool Differs(ProcessKind kind, ClusterSpec one, ClusterSpec other) => Layout.Component.Differs(kind, one, other);

    public bool Differs(ClusterSpec one, ClusterSpec other) => Current.Differs(one, other);

    public IReadOnlyList<string> FlagsIn(ClusterSpec spec) => Current.FlagsIn(spec);

    public ClusterSpec WithFlags(ClusterSpec spec, IReadOnlyList<string> flags) => Current.WithFlags(spec, flags);
}
