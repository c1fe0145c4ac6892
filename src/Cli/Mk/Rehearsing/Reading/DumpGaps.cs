using System.Text.Json.Nodes;
using MiniKube.Testing.Reporting;

namespace MiniKube.Cli.Mk.Rehearsing.Reading;

/// <summary>Works out what a dump lacks and what was skipped in it, and says so in the copy.</summary>
internal sealed class DumpGaps(ClusterCopy copy)
{
    private const int MaxFilesNamed = 3;

    /// <summary>What <c>kubectl cluster-info dump</c> writes, of the kinds that are copied.</summary>
    private static readonly string[] ClusterInfoKinds =
        ["Node", "Service", "Deployment", "ReplicaSet", "DaemonSet", "ReplicationController", "Pod"];

    /// <summary>A must-gather or a support bundle that collects these kinds has lists of them, even if they are empty.</summary>
    private static readonly string[] CollectedKinds = ["PodDisruptionBudget", "StatefulSet", "DaemonSet", "Job"];

    private readonly HashSet<string> _listedKinds = new(StringComparer.Ordinal);
    private readonly List<string> _incompleteFiles = [];
    private int _skippedFiles;
    private int _otherObjects;
    private bool _isSaved;
    private bool _isClusterInfo;

    /// <summary>"must-gather", "support bundle" or null.</summary>
    private string? _collection;

    public void NoteLayout(DumpFile file)
    {
        _isClusterInfo |= file.HadLogs || (file.Path.IsOfClusterInfo && !file.IsNamed);
        if (file.EndsInLog) copy.Remarks.Add($"{CopyLimits.CutOff}: {file.Name} ends in the log of a container, so pods may be missing.");
        if (file.Path.IsOfMustGather) _collection = "must-gather";
        if (file.Path.IsOfSupportBundle) _collection = "support bundle";
    }

    /// <summary>Returns true for a file in which a support bundle says that it could not list a copied kind.</summary>
    public bool TryNoteCollectionErrors(DumpFile file)
    {
        if (file.Path.FailedType is not { } type || file.Text.Trim() is "" or "null" or "[]" or "{}") return false;
        if (type.Kind is "Node" or "Pod") copy.Remarks.Add($"The support bundle lacks some {type.GroupResource}: see {file.Name}.");
        else copy.Unread.Add(type.Kind);
        return true;
    }

    public void NoteContents(DumpFile file, FileContents contents)
    {
        _listedKinds.UnionWith(contents.ListedKinds);
        foreach (var saved in contents.SavedCopies) NoteSavedCopy(saved);

        // On standard output, the dump has no logs if no pod has started a container.
        _isClusterInfo |= contents.ListedKinds.SetEquals(ClusterInfoKinds);

        var isUsed = contents.Objects.Count > 0 || contents.ListedKinds.Count > 0;
        if (contents.IsIncomplete) _incompleteFiles.Add(file.Name);
        if (isUsed || file.IsNamed) _otherObjects += contents.OtherObjects;
        else if (!contents.IsIncomplete) _skippedFiles++;
    }

    public void WriteToCopy()
    {
        if (!_isSaved) NoteMissingKinds();
        if (ClusterCopy.WebhookKinds.All(IsAbsent)) copy.Unread.UnionWith(ClusterCopy.WebhookKinds);

        List<string> skipped = [];
        if (_skippedFiles > 0) skipped.Add(Report.Count(_skippedFiles, "file"));
        if (_otherObjects > 0) skipped.Add($"{Report.Count(_otherObjects, "object")} of other kinds");
        if (skipped.Count > 0) copy.Remarks.Add($"Skipped, because a rehearsal does not need them: {string.Join(" and ", skipped)}.");

        if (_incompleteFiles.Count == 0) return;
        var more = _incompleteFiles.Count > MaxFilesNamed ? $" and {_incompleteFiles.Count - MaxFilesNamed} more" : "";
        var names = string.Join(", ", _incompleteFiles.Take(MaxFilesNamed));
        copy.Remarks.Add($"Not read in full, because they are empty, malformed or not from a cluster: {names}{more}.");
    }

    private void NoteSavedCopy(JsonObject saved)
    {
        _isSaved = true;
        copy.Unread.UnionWith(Texts(saved[ClusterCopy.UnreadMember]).Where(ClusterCopy.IsCopied));
        copy.Remarks.AddRange(Texts(saved[ClusterCopy.RemarksMember]));
        if (saved.ContainsKey(ClusterCopy.WebhooksMember)) _listedKinds.UnionWith(ClusterCopy.WebhookKinds);
    }

    /// <summary>A dump does not say which kinds were asked for, so an absent kind is only known to be missing if others imply it.</summary>
    private void NoteMissingKinds()
    {
        List<string> implied = ["Namespace"];
        if (copy.Has("Deployment")) implied.Add("ReplicaSet");
        if (copy.HasCsiVolumes) implied.Add("CSINode");
        copy.Unread.UnionWith(implied.Where(kind => !copy.Has(kind)));

        if (_collection is not null)
        {
            copy.Unread.UnionWith(CollectedKinds.Where(IsAbsent));
            copy.Remarks.Add($"A {_collection} may have only some namespaces. The room that the pods of the others take seems free.");
        }
        else if (_isClusterInfo)
        {
            var otherKinds = ClusterCopy.Kinds.Select(row => row.Type.Kind).Except(ClusterInfoKinds).Except(ClusterCopy.WebhookKinds);
            copy.Unread.UnionWith(otherKinds.Where(IsAbsent));
            copy.Remarks.Add("If the dump was made without --all-namespaces, it lacks pods, and the room that they take seems free.");
        }

        var assumed = Array.FindAll(["PodDisruptionBudget", "ResourceQuota", "LimitRange"], k => IsAbsent(k) && !copy.Unread.Contains(k));
        if (assumed.Length > 0)
            copy.Remarks.Add($"{CopyLimits.HasNo} {string.Join(" and no ", assumed)}. The verdicts assume that the cluster has none.");
    }

    private bool IsAbsent(string kind) => !copy.Has(kind) && !_listedKinds.Contains(kind);

    private static IEnumerable<string> Texts(JsonNode? array) => (array as JsonArray ?? []).Select(text => $"{text}");
}
