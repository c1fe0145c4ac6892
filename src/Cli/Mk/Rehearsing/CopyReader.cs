using System.Text.Json.Nodes;
using MiniKube.Cli.Mk.Rehearsing.Reading;
using MiniKube.Cli.Mk.Resources;
using MiniKube.Cli.Mk.Resources.Reading;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Cluster.Manifests;
using MiniKube.Machinery.Formats;

namespace MiniKube.Cli.Mk.Rehearsing;

/// <summary>Makes the copy of a live cluster or a dump. Every mistake in the input is a <see cref="CommandException"/>.</summary>
internal static class CopyReader
{
    private const string WholeDump = "`kubectl get nodes,ns,all,pdb,pc,pvc,pv,sc,csinodes,csidrivers,quota,limits,"
        + "validatingwebhookconfigurations,mutatingwebhookconfigurations -A -o yaml`";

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

    /// <summary>Reads the output of <c>kubectl get</c> or <c>kubectl cluster-info dump</c>, a must-gather, a support bundle or a saved
    /// copy. Each may be compressed or in an archive.</summary>
    public static ClusterCopy Read(IReadOnlyList<string> sources)
    {
        var copy = new ClusterCopy(string.Join(", ", sources.Select(DumpFiles.NameOf)));
        new DumpReader(copy).Read(sources);
        return Checked(copy, $"; make the dump with {WholeDump}");
    }

    /// <summary>The objects of <c>--apply</c>, one line each.</summary>
    /// <param name="notes">Is told about the kinds that are left out.</param>
    public static List<JsonObject> ReadChanges(IReadOnlyList<string> sources, List<string> notes)
    {
        var all = ManifestSources.Expand(sources, recursive: true).SelectMany(ReadManifest)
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

    private static ClusterCopy Checked(ClusterCopy copy, string advice) =>
        copy.Nodes.Count == 0 ? throw new CommandException($"{copy.Source} has no nodes{advice}")
        : copy.Placements.Count == 0 ? throw new CommandException($"{copy.Source} has no pods{advice}")
        : copy;

    /// <summary>Unlike a dump, a change must be plain text that has nothing but objects.</summary>
    private static List<JsonObject> ReadManifest(string source)
    {
        var file = DumpFiles.NameOf(source);
        try
        {
            return [.. DumpDocuments.ParseStrictly(ManifestSources.ReadText(source)).SelectMany(document => Objects(file, document))];
        }
        catch (DecodeException e)
        {
            throw new CommandException($"{file} is cut off or malformed: {e.Message}");
        }
    }

    private static IEnumerable<JsonObject> Objects(string file, JsonNode document)
    {
        if (DumpDocuments.IsCutOffList(document)) throw new CommandException($"{file} {DumpDocuments.CutOffList}");
        return ManifestObjects.Flatten(document)
            .Select(item => (ManifestObjects.Invalid(item) ?? ManifestObjects.Undecodable(item)) is { } problem
            ? throw new CommandException($"{file} has something that is not an object of Kubernetes: {problem}")
            : item!.AsObject());
    }
}
