using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using MiniKube.Machinery.Hosting.Features;

namespace MiniKube.Twins.Tests.Release;

/// <summary>Reads the feature gates from the source of Kubernetes.</summary>
internal static partial class GateSource
{
    private const string Staging = "staging/src/k8s.io/";

    private static readonly Dictionary<GateReader, string[]> Folders = new()
    {
        [GateReader.ApiServer] =
        [
            "cmd/kube-apiserver", "pkg/api", "pkg/apis", "pkg/controlplane", "pkg/kubeapiserver", "pkg/registry", "pkg/serviceaccount",
            "plugin", Staging + "apiserver", Staging + "apiextensions-apiserver", Staging + "kube-aggregator",
        ],
        [GateReader.Scheduler] = ["cmd/kube-scheduler", "pkg/scheduler"],
        [GateReader.ControllerManager] = ["cmd/kube-controller-manager", "pkg/controller"],
        [GateReader.CloudControllerManager] = [Staging + "cloud-provider"],
        [GateReader.Kubelet] = ["cmd/kubelet", "pkg/credentialprovider", "pkg/kubelet", "pkg/volume"],
        [GateReader.Proxy] = ["cmd/kube-proxy", "pkg/proxy"],
    };

    /// <summary>Returns the gates without marks, sorted by name.</summary>
    public static List<FeatureGate> Read(SourceTree source)
    {
        var uses = Folders.ToDictionary(reader => reader.Key, reader => ConstantsUsedIn(source, reader.Value));

        // The list and the code have the constant of a gate, whose name can differ from the gate's.
        var names = Constant().Matches(source.Text("pkg/features/kube_features.go"))
            .ToDictionary(constant => constant.Groups["constant"].Value, constant => constant.Groups["name"].Value, StringComparer.Ordinal);
        return
        [
            .. Listed(source).Concat(OfClients(source))
                .DistinctBy(gate => gate.Name)
                .Select(gate => gate with { Readers = [.. uses.Keys.Where(reader => uses[reader].Contains(gate.Name))] })
                .Select(gate => gate with { Name = names.GetValueOrDefault(gate.Name, gate.Name) })
                .OrderBy(gate => gate.Name, StringComparer.Ordinal),
        ];
    }

    private static IEnumerable<FeatureGate> Listed(SourceTree source) =>
        from gate in source.Yaml("test/compatibility_lifecycle/reference/versioned_feature_list.yaml").Items()
        select new FeatureGate((string)gate["name"]!, [.. gate["versionedSpecs"].Items().Select(StageOf)], []);

    private static GateStage StageOf(JsonNode spec) =>
        new(Version.Parse((string)spec["version"]!), (string)spec["preRelease"]!, (bool)spec["default"]!, (bool)spec["lockToDefault"]!);

    /// <summary>Every component accepts the gates of client-go too, but the list leaves them out.</summary>
    private static IEnumerable<FeatureGate> OfClients(SourceTree source) =>
        from gate in ClientGate().Matches(source.Text(Staging + "client-go/features/known_features.go"))
        select new FeatureGate(gate.Groups["name"].Value, [.. ClientStage().Matches(gate.Value).Select(StageOf)], []);

    private static GateStage StageOf(Match spec) => new(
        Version.Parse(spec.Groups["version"].Value),
        spec.Groups["maturity"].Value,
        bool.Parse(spec.Groups["default"].Value),
        spec.Groups["locked"].Success);

    private static HashSet<string> ConstantsUsedIn(SourceTree source, string[] folders) =>
        [.. folders.SelectMany(source.GoFiles).SelectMany(text => Use().Matches(text)).Select(use => use.Groups[1].Value)];

    [GeneratedRegex(@"^\t(?<name>\w+): \{\n(\t\t.*\n)+", RegexOptions.Multiline)]
    private static partial Regex ClientGate();

    [GeneratedRegex(@"""(?<version>[\d.]+)""\), Default: (?<default>\w+), PreRelease: (?<maturity>\w+)(?<locked>, LockToDefault: true)?")]
    private static partial Regex ClientStage();

    [GeneratedRegex(@"^\t(?<constant>\w+) +(featuregate\.Feature )?= ""(?<name>\w+)""", RegexOptions.Multiline)]
    private static partial Regex Constant();

    [GeneratedRegex(@"[fF]eature(?:s|gates?)?\.([A-Z]\w+)")]
    private static partial Regex Use();
}
