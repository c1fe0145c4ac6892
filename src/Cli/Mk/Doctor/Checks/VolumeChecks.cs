using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Cluster.Observation;

namespace MiniKube.Cli.Mk.Doctor.Checks;

/// <summary>Whether the persistent volumes and the folders on the nodes match. After a restore they may not: no backup has the files.
/// </summary>
internal static class VolumeChecks
{
    public static IEnumerable<Finding> MatchFolders(Facts facts) => [.. WithoutNode(facts), .. WithoutFolder(facts), .. Unlisted(facts)];

    public static string? UnreadNodes(Facts facts) =>
        Advice.List(facts.Folders!.OfNodes.Where(n => n.Value is null).Select(n => n.Key)) is [_, ..] nodes
            ? $"unknown for {nodes}, which needs sudo or an agent that reports them"
            : null;

    private static IEnumerable<Finding> WithoutNode(Facts facts) =>
        from bound in Bound(facts)
        where !facts.Folders!.OfNodes.ContainsKey(bound.Node) && !facts.Api!.Nodes.Any(n => n.Name == bound.Node)
        group ClaimOf(bound.Volume) by bound.Node into claims
        select new Finding($"volumes belong to {claims.Key}, which is not in the cluster: {Advice.List(claims)}",
            "Their pods stay Pending, because no node matches the PersistentVolume's node affinity.",
            $"bring back a node with that name, such as a machine that joins with --name {claims.Key}, and put their files into "
                + $"{facts.Folders!.Layout.PathOf(claims.Key, "")} there; if the files are lost, delete the claims and create them again")
        { Role = Role.Risk };

    /// <summary>The folders may have been listed a moment before a new volume was created.</summary>
    private static IEnumerable<Finding> WithoutFolder(Facts facts) =>
        from bound in Bound(facts)
        where facts.Folders!.OfNodes.GetValueOrDefault(bound.Node)?.ContainsKey(bound.Volume.Name) == false
            && facts.Now - bound.Volume.Metadata?.CreationTimestamp?.Value > TimeSpan.FromSeconds(30)
        let path = bound.Volume.Spec!.Local!.Path
        let users = facts.Api!.Pods.Where(pod => pod.IsActive && Uses(pod, bound.Volume)).ToList()
        let isNeeded = users.Count > 0
        select new Finding($"the volume of the claim {ClaimOf(bound.Volume)} has no folder on {bound.Node}",
            "Its pods cannot write or start. The folder was deleted, or the claim was deleted after the backup of a restore.",
            $"{facts.On(bound.Node)}copy its files back to {path}; or to start with an empty volume: "
                + $"sudo mkdir -p -m 700 {Path.GetDirectoryName(path)} && sudo mkdir -m 777 {path}"
                + (users.Count > 0 ? $"; in both cases, then restart its pods: {SandboxChecks.Restart(users, facts)}" : ""))
        { Role = isNeeded ? Role.Cause : Role.Risk, Places = [bound.Node], Pods = users };

    /// <summary>An empty folder loses nothing, and is created just before its volume.</summary>
    private static IEnumerable<Finding> Unlisted(Facts facts)
    {
        // A link can give the state folder a second path, so only the names of the folders are compared.
        var used = facts.Api!.Volumes
            .Select(v => Path.GetFileName((v.Spec?.Local?.Path ?? v.Spec?.HostPath?.Path)?.TrimEnd('/'))).ToHashSet();
        return from node in facts.Folders!.OfNodes
               from folder in node.Value ?? new Dictionary<string, bool>()
               where folder.Value && VolumeFolders.IsVolumeName(folder.Key)
               let path = facts.Folders.Layout.PathOf(node.Key, folder.Key)
               where !used.Contains(folder.Key)
               group path by node.Key into paths
               select new Finding($"folders on {paths.Key} belong to no volume: {Advice.List(paths)}",
                   "Nothing uses or deletes their files. Their claims may be younger than the backup that the cluster was restored from.",
                   $"{facts.On(paths.Key)}if `kubectl get pv` still does not list them, move them out of that folder; "
                       + "to use the files again, create the claim, and copy them into its new volume")
               { Role = Role.Risk };
    }

    private static IEnumerable<(PersistentVolume Volume, string Node)> Bound(Facts facts) =>
        from volume in facts.Api!.Volumes
        let node = facts.Folders!.Layout.NodeOf(volume)
        where node is not null && volume.Status?.Phase == "Bound" && !volume.IsBeingDeleted
        select (volume, node);

    private static bool Uses(Pod pod, PersistentVolume volume) => pod.Namespace == volume.Spec!.ClaimRef?.Namespace
        && pod.Spec?.Volumes?.Any(each => each.PersistentVolumeClaim?.ClaimName == volume.Spec.ClaimRef.Name) == true;

    private static string ClaimOf(PersistentVolume volume) => $"{volume.Spec!.ClaimRef?.Namespace}/{volume.Spec.ClaimRef?.Name}";
}
