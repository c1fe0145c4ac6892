namespace MiniKube.Machinery.Cluster.Lifecycle;

/// <summary>The state folder as a whole.</summary>
public static class StateFolder
{
    /// <summary>Deletes the state folder: data, certificates and logs. A folder that is a mount point or a link is only emptied. Volumes
    /// and backups stay if they are on a disk of their own. The spec goes last, so that an interrupted deletion can be repeated.
    /// A folder that had other files before the cluster was created keeps those that are not the cluster's.</summary>
    public static void Delete(ClusterPaths paths)
    {
        var names = SharedFolder.Deletable(paths).OrderBy(name => Array.IndexOf(MachineFolder.LastEntries, name));
        foreach (var name in names)
            StateFiles.Remove(Path.Combine(paths.Root, name), emptiesMounts: MachineFolder.IsOfCluster(name));
        StateFiles.RemoveIfEmpty(paths.Root);
    }
}
