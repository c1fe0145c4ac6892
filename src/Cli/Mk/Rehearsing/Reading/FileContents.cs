using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Cluster.Manifests;
using MiniKube.Machinery.Formats;

namespace MiniKube.Cli.Mk.Rehearsing.Reading;

/// <summary>What one file has for the copy. A file that the user has named must have only objects. Others may have anything.</summary>
internal sealed partial class FileContents
{
    private readonly DumpFile _file;

    private FileContents(DumpFile file) => _file = file;

    /// <summary>The objects of the copied kinds. Those of other kinds, such as Secrets, are only counted.</summary>
    public List<(ResourceType Type, JsonObject Item)> Objects { get; } = [];

    public int OtherObjects { get; private set; }

    /// <summary>The kinds of which the file has a list, which may be empty.</summary>
    public HashSet<string> ListedKinds { get; } = new(StringComparer.Ordinal);

    /// <summary>The lists that <c>--save</c> has written.</summary>
    public List<JsonObject> SavedCopies { get; } = [];

    /// <summary>Whether something was left out that may belong in the copy. The report then names the file.</summary>
    public bool IsIncomplete { get; private set; }

    /// <summary>Why the whole input is refused; null if it is not.</summary>
    public string? Error { get; private set; }

    /// <summary>Thread-safe.</summary>
    public static FileContents Of(DumpFile file)
    {
        var contents = new FileContents(file);
        if (string.IsNullOrWhiteSpace(file.Text)) contents.IsIncomplete = file.Path.SuggestsCopiedKind && !file.Path.IsLogOrMetadata;
        else if (file.IsNamed || !DumpDocuments.HasOnlyOtherKinds(file.Text)) contents.Parse();
        return contents;
    }

    private void Parse()
    {
        List<JsonNode> documents;
        try
        {
            documents = DumpDocuments.Parse(_file.Text);
        }
        catch (DecodeException e)
        {
            Reject($"is cut off or malformed: {e.Message}");
            return;
        }

        if (documents.Exists(DumpDocuments.IsCutOffList))
        {
            Reject(DumpDocuments.CutOffList);
            return;
        }

        var bundleType = _file.Path.BundleType;
        if (bundleType is not null) ListedKinds.Add(bundleType.Kind);
        var hasStrayItems = false;
        foreach (var item in documents.SelectMany(Items))
        {
            if (bundleType is not null && item is JsonObject bare) CompleteType(bare, bundleType);
            hasStrayItems |= !TryAdd(item);
        }

        IsIncomplete |= hasStrayItems && (Objects.Count > 0 || _file.Path.SuggestsCopiedKind);
    }

    private IEnumerable<JsonNode?> Items(JsonNode document)
    {
        if (document is JsonArray array) return array.SelectMany(item => item is null ? [] : ManifestObjects.Flatten(item));
        if (document is JsonObject list && list.ContainsKey("items"))
        {
            if (list[ClusterCopy.UnreadMember] is JsonArray) SavedCopies.Add(list);
            if (ClusterCopy.TypeOf($"{list["apiVersion"]}", DumpDocuments.ItemKind($"{list["kind"]}")) is { } type)
                ListedKinds.Add(type.Kind);
        }

        return ManifestObjects.Flatten(document);
    }

    private static void CompleteType(JsonObject item, ResourceType type)
    {
        if (item["metadata"] is null) return;
        if ($"{item["kind"]}" is "") item["kind"] = type.Kind;
        if ($"{item["apiVersion"]}" is "" && $"{item["kind"]}" == type.Kind) item["apiVersion"] = type.ApiVersion;
    }

    /// <summary>Returns false if the item is not an object of Kubernetes.</summary>
    private bool TryAdd(JsonNode? item)
    {
        if ((ManifestObjects.Invalid(item) ?? ManifestObjects.Undecodable(item)) is { } problem)
        {
            if (_file.IsNamed) Error ??= $"{_file.Name} has something that is not an object of Kubernetes: {problem}";
            IsIncomplete |= item is JsonObject && ClusterCopy.IsCopied($"{item["kind"]}");
            return false;
        }

        var members = item!.AsObject();
        if (ClusterCopy.TypeOf(members) is not { } type) OtherObjects++;
        else if (_file.IsNamed || ClusterCopy.KeyOf(type, members) is not null) Objects.Add((type, members));
        else IsIncomplete = true; // A manifest without a namespace, which does not come from a cluster.
        return true;
    }

    /// <summary>A broken file is an error if it is clearly part of the dump. If it only may be, the report names it.</summary>
    private void Reject(string problem)
    {
        var kinds = DumpDocuments.MentionedKinds(_file.Text);
        var startsWithCopiedKind = kinds.Take(1).Any(ClusterCopy.IsCopied) && !HelmAction().IsMatch(_file.Text);
        if (_file.IsNamed || _file.Path.SuggestsCopiedKind || startsWithCopiedKind) Error = $"{_file.Name} {problem}";
        else IsIncomplete = kinds.Any(ClusterCopy.IsCopied) || _file.Text.Contains("apiVersion", StringComparison.Ordinal);
    }

    [GeneratedRegex(@"\{\{-? *(\.Values|\.Release|include )")]
    private static partial Regex HelmAction();
}
