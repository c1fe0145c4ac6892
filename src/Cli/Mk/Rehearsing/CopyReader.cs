using System.Text.Json.Nodes;
using MiniKube.Cli.Mk.Resources;
using MiniKube.Cli.Mk.Resources.Reading;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Schema;
using MiniKube.Machinery.Cluster.Manifests;

namespace MiniKube.Cli.Mk.Rehearsing;

/// <summary>Makes the copy of a live cluster or a dump. Every mistake in the input is a <see cref="CommandException"/>.</summary>
internal static class CopyReader
{
    private const string WholeDump = "`kubectl get nodes,ns,all,pdb,pc,pvc,pv,sc,csinodes,csidrivers,quota,limits -A -o yaml`";

    /// <summary>What <c>kubectl cluster-info dump</c> writes, of the kinds that are copied.</summary>
    private static readonly string[] ClusterInfoKinds =
        ["Node", "Service", "Deployment", "ReplicaSet", "DaemonSet", "ReplicationController", "Pod"];

    /// <summary>Sends nothing but lists, in pages. It does not even ask for discovery.</summary>
    public static async Task<ClusterCopy> ListAsync(ApiSession session, CancellationToken cancellationToken)
    {
        var copy = new ClusterCopy(session.Client.Server.GetLeftPart(UriPartial.Authority));
        session.DiscardsWarnings = true;
        foreach (var (type, without) in ClusterCopy.Kinds)
        {
            try
            {
                await ListAsync(session, type, copy, cancellationToken);
            }
            catch (StatusException e) when (without.Length > 0 && (e.IsForbidden || e.IsNotFound))
            {
                // An older cluster has no devices in this version. If its pods claim some, they are not judged.
                if (e.IsForbidden || type.Group != "resource.k8s.io") copy.Unread.Add(type.Kind);
            }
        }

        return Checked(copy, "");
    }

    /// <summary>Reads the output of <c>kubectl get</c>, the folder of <c>kubectl cluster-info dump</c>, or a saved copy.</summary>
    public static ClusterCopy Read(IReadOnlyList<string> sources)
    {
        var copy = new ClusterCopy(string.Join(", ", sources.Select(NameOf)));
        var isSaved = false;
        foreach (var (file, document) in Documents(sources))
        {
            if (document is JsonObject list && list[ClusterCopy.UnreadMember] is JsonArray unread)
            {
                isSaved = true;
                copy.Unread.UnionWith(ClusterCopy.Kinds.Select(kind => kind.Type.Kind).Intersect(unread.Select(kind => $"{kind}")));
                copy.Remarks.AddRange((list[ClusterCopy.RemarksMember] as JsonArray ?? []).Select(remark => $"{remark}"));
            }

            foreach (var item in Objects(file, document)) Add(copy, item);
        }

        if (!isSaved) NoteMissingKinds(copy, sources.Any(IsClusterInfo));
        return Checked(copy, $"; make the dump with {WholeDump}");
    }

    /// <summary>The objects of <c>--apply</c>, one line each.</summary>
    /// <param name="notes">Is told about the kinds that are left out.</param>
    public static List<JsonObject> ReadChanges(IReadOnlyList<string> sources, List<string> notes)
    {
        var all = Documents(sources).SelectMany(found => Objects(found.File, found.Document))
            .ToLookup(o => ClusterCopy.TypeOf(o) is not null);
        if (!all[true].Any()) throw new CommandException($"--apply: nothing in {string.Join(", ", sources)} affects where pods run");
        if (all[false].Select(item => $"{item["kind"]}").Distinct().ToList() is [_, ..] others)
            notes.Add($"Of the change, these kinds are left out: {string.Join(", ", others)}.");
        foreach (var change in all[true])
        {
            var (type, metadata) = (ClusterCopy.TypeOf(change)!, change["metadata"]);
            if ($"{change["apiVersion"]}" != type.ApiVersion)
                throw new CommandException($"--apply: a {type.Kind} must be {type.ApiVersion}");
            if ($"{metadata?["name"]}" is not { Length: > 0 } name) throw new CommandException($"--apply: a {type.Kind} has no name");
            if (type.Namespaced && $"{metadata!["namespace"]}" is "")
                throw new CommandException($"--apply: {type.Kind} {name} has no namespace");
            foreach (var member in (string[])["resourceVersion", "uid", "creationTimestamp"]) metadata!.AsObject().Remove(member);
            Redaction.Apply(change);
        }

        return [.. all[true].OrderBy(change => Array.FindIndex(ClusterCopy.Kinds, kind => kind.Type == ClusterCopy.TypeOf(change)))];
    }

    /// <summary>A dump does not say which kinds were asked for, so an absent kind is only known to be missing if others imply it.</summary>
    private static void NoteMissingKinds(ClusterCopy copy, bool isClusterInfo)
    {
        List<string> expected = ["Namespace"];
        if (copy.Has("Deployment")) expected.Add("ReplicaSet");
        if (copy.HasCsiVolumes) expected.Add("CSINode");
        if (isClusterInfo) expected.AddRange(ClusterCopy.Kinds.Select(kind => kind.Type.Kind).Except(ClusterInfoKinds));
        copy.Unread.UnionWith(expected.Where(kind => !copy.Has(kind)));
        if (isClusterInfo)
            copy.Remarks.Add("If the dump was made without --all-namespaces, it lacks pods, and the room that they take seems free.");
        else if (Array.FindAll(["PodDisruptionBudget", "ResourceQuota", "LimitRange"], kind => !copy.Has(kind)) is [_, ..] absent)
            copy.Remarks.Add($"The dump has no {string.Join(" and no ", absent)}. The verdicts assume that the cluster has none.");
    }

    private static async Task ListAsync(ApiSession session, ResourceType type, ClusterCopy copy, CancellationToken cancellationToken)
    {
        string? token = null;
        do
        {
            var page = await session.GetAsync(ApiPath.With(type.Path(null), ApiPath.Parameter("continue", token), "limit=500"),
                cancellationToken);
            foreach (var item in (page["items"] as JsonArray ?? []).OfType<JsonObject>()) copy.Add(type, item);
            token = (string?)page["metadata"]?["continue"];
        }
        while (token is { Length: > 0 });
    }

    /// <summary>The beta versions of devices have other fields. Those of the other kinds are read as they are.</summary>
    private static void Add(ClusterCopy copy, JsonObject item)
    {
        if (ClusterCopy.TypeOf(item) is not { } type) return;
        if (type.Group == "resource.k8s.io" && $"{item["apiVersion"]}" != type.ApiVersion) copy.Unread.Add(type.Kind);
        else copy.Add(type, item);
    }

    private static ClusterCopy Checked(ClusterCopy copy, string advice) =>
        copy.Nodes.Count == 0 ? throw new CommandException($"{copy.Source} has no nodes{advice}")
        : copy.Placements.Count == 0 ? throw new CommandException($"{copy.Source} has no pods{advice}")
        : copy;

    private static bool IsClusterInfo(string source) =>
        Directory.Exists(Path.Combine(source, "kube-system")) && Directory.EnumerateFiles(source, "nodes.*").Any();

    private static string NameOf(string source) => source == ManifestSources.StandardInput ? "standard input" : source;

    private static IEnumerable<(string File, JsonNode Document)> Documents(IReadOnlyList<string> sources) =>
        ManifestSources.Expand(sources, recursive: true).SelectMany(file => Parse(file).Select(document => (NameOf(file), document)));

    private static List<JsonNode> Parse(string file)
    {
        try
        {
            return [.. ManifestDocuments.Read(ManifestSources.ReadText(file), warning => throw new DecodeException(warning))];
        }
        catch (DecodeException e)
        {
            throw new CommandException($"{NameOf(file)} is cut off or malformed: {e.Message}");
        }
    }

    /// <summary>kubectl writes the kind of a list after its items, so YAML that is cut off lacks it.</summary>
    private static IEnumerable<JsonObject> Objects(string file, JsonNode document)
    {
        if (document is JsonObject list && list.ContainsKey("items") && $"{list["kind"]}" is not [.., 'L', 'i', 's', 't']
            && list["metadata"] is null)
            throw new CommandException($"{file} is cut off: its list does not end with `kind: List`");
        return ManifestObjects.Flatten(document)
            .Select(item => (ManifestObjects.Invalid(item) ?? ManifestObjects.Undecodable(item)) is { } problem
            ? throw new CommandException($"{file} has something that is not an object of Kubernetes: {problem}")
            : item!.AsObject());
    }
}
