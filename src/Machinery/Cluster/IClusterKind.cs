namespace MiniKube.Machinery.Cluster;

/// <summary>One way to run a cluster. It has no state, and there is one instance of each: see <see cref="ClusterKinds"/>.</summary>
public interface IClusterKind
{
    /// <summary>One word in lower case, such as <c>compose</c>.</summary>
    string Name { get; }

    /// <summary>What a user types to create such a cluster.</summary>
    string StartCommand { get; }

    ClusterFeatures Features { get; }

    /// <summary>Whether only root can start, stop and signal its processes.</summary>
    bool NeedsRoot { get; }
}
