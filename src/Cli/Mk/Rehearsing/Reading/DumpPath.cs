using System.Text.RegularExpressions;
using MiniKube.Machinery.Api.Catalogue;

namespace MiniKube.Cli.Mk.Rehearsing.Reading;

/// <summary>What the path of a file says in the layouts of a must-gather, a support bundle and <c>cluster-info dump</c>.</summary>
internal sealed partial class DumpPath(string path)
{
    /// <summary>The plurals, and the other names that troubleshoot.sh uses.</summary>
    private static readonly Dictionary<string, ResourceType> Types = ClusterCopy.Kinds.Select(row => row.Type)
        .SelectMany(type => NamesOf(type).Select(name => (name, type))).ToDictionary(StringComparer.Ordinal);

    private readonly string _path = CompressionSuffix().Replace(path, "");

    public bool IsLogOrMetadata => LogOrMetadata().IsMatch(_path);

    public bool HasManifestExtension => Path.GetExtension(_path) is ".json" or ".yaml" or ".yml";

    public bool IsOfMustGather => _path.Contains("/cluster-scoped-resources/", StringComparison.Ordinal);

    public bool IsOfSupportBundle => BundleType?.Kind == "Node";

    public bool IsOfClusterInfo => ClusterInfoFile().IsMatch(_path);

    /// <summary>The copied kind that a support bundle keeps in this file, whose items may not name it.</summary>
    public ResourceType? BundleType => TypeNamed(BundleFile().Match(_path).Groups["name"].Value);

    /// <summary>The copied kind of which this file of a support bundle says why it was not collected.</summary>
    public ResourceType? FailedType => TypeNamed(BundleErrors().Match(_path).Groups["name"].Value);

    /// <summary>Whether a name such as <c>pods.json</c> promises objects of a copied kind.</summary>
    public bool SuggestsCopiedKind =>
        BundleType is not null || (HasManifestExtension && TypeNamed(Path.GetFileNameWithoutExtension(_path)) is not null);

    /// <summary>The key of the pod, if this is the file that a must-gather has for each pod beside the list of all; else null.</summary>
    public string? PodKey => PodFile().Match(_path) is { Success: true } pod ? $"{pod.Groups["namespace"]}/{pod.Groups["name"]}" : null;

    private static ResourceType? TypeNamed(string name) => Types.GetValueOrDefault(name.Replace("-", "", StringComparison.Ordinal));

    private static string[] NamesOf(ResourceType type)
    {
        var plural = $"{type.GroupResource}".Split('.')[0];
        return type.Kind switch
        {
            "PersistentVolume" => [plural, "pvs"],
            "PersistentVolumeClaim" => [plural, "pvcs"],
            "ResourceQuota" => [plural, "resourcequota"],
            _ => [plural],
        };
    }

    [GeneratedRegex(@"\.(gz|zst|xz|bz2)$")]
    private static partial Regex CompressionSuffix();

    /// <summary>The archives of macOS have a file <c>._NAME</c> with the attributes of each file.</summary>
    [GeneratedRegex(@"\.log(\.[\d-]+)?$|/logs\.txt$|/\._[^/]*$")]
    private static partial Regex LogOrMetadata();

    [GeneratedRegex(@"/(kube-system/pods|replication-controllers)\.(json|yaml)$")]
    private static partial Regex ClusterInfoFile();

    [GeneratedRegex(@"/cluster-resources/(?<name>[a-z-]+)(\.json|/[^/]+\.json)?$")]
    private static partial Regex BundleFile();

    [GeneratedRegex(@"/cluster-resources/(?<name>[a-z-]+)-errors\.json$")]
    private static partial Regex BundleErrors();

    [GeneratedRegex(@"/namespaces/(?<namespace>[^/]+)/pods/(?<name>[^/]+)/\k<name>\.yaml$")]
    private static partial Regex PodFile();
}
