namespace MiniKube.Machinery.Cluster;

/// <summary>The state folders in which commands look for a cluster if none is named.</summary>
/// <param name="Simulated">Null if the user has no home folder.</param>
public sealed record DefaultFolders(ClusterPaths Real, ClusterPaths? Simulated)
{
    /// <summary>A real cluster comes first, so that a simulated one never changes what a command does to it.</summary>
    public ClusterPaths Chosen => !File.Exists(Real.SpecFile) && HasSimulated ? Simulated! : Real;

    public bool HasBoth => File.Exists(Real.SpecFile) && HasSimulated;

    /// <summary>Under sudo, the home folder may be that of another user.</summary>
    private bool HasSimulated => Simulated is { } paths && SimulatedFolder.HasCluster(paths) && !SimulatedFolder.IsOfAnotherUser(paths);

    public static DefaultFolders Current() => Of(Environment.GetEnvironmentVariable("XDG_STATE_HOME"),
        Environment.GetFolderPath(Environment.SpecialFolder.UserProfile, Environment.SpecialFolderOption.DoNotVerify));

    /// <param name="stateHome">As the XDG Base Directory Specification says, it is ignored unless it is an absolute path.</param>
    internal static DefaultFolders Of(string? stateHome, string home) => new(new ClusterPaths(ClusterPaths.DefaultRoot),
        (stateHome is ['/', ..] ? stateHome : home is ['/', ..] ? Path.Combine(home, ".local", "state") : null) is { } parent
            ? new ClusterPaths(Path.GetFullPath(Path.Combine(parent, "mk")))
            : null);
}
