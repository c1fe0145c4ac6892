namespace MiniKube.Architecture.Tests;

/// <summary>Holds the kubelet's layers.</summary>
public sealed class KubeletLayerTests() : LayerTests(Root, Layers)
{
    private const string Root = "src/Node/Kubelet";

    private static readonly (string Folder, string[] MayUse)[] Layers = InOrder(
        "Files", "Model", "Resources", "Runtime", "Planning", "Images", "Volumes", "Devices", "Recovery", "Status", "Probes",
        "Containers", "Pods",
        "Eviction", "Stats", "Cleanup", "StaticPods", "Registration", "Shutdown", "Certificates", "Server", "Protections", "Composition");

    protected override IReadOnlyDictionary<string, string> InlineChecks { get; } = new Dictionary<string, string>
    {
        ["Containers/EnvFiles.cs"] = "the size of files that a pod has written, while they are read",
        ["Containers/EnvironmentBuilder.cs"] = "the size of an environment, while references multiply it",
        ["Images/PullSecrets.cs"] = "the number and size of pull secrets, before they are parsed",
        ["Status/StatusSize.cs"] = "the size of a status, when it is built",
        ["Volumes/ObjectWatches.cs"] = "the size of a ConfigMap or Secret, which is known only when its watch delivers it",
        ["Volumes/SubPathMounts.cs"] = "the path of a subPath, on the descriptor that is mounted",
        ["Volumes/Types/Csi/PluginRegistrations.cs"] = "the number of drivers, under the lock that adds one",
    };

    /// <summary>A file would not have to name what it uses. Every layer may use the lowest one.</summary>
    [Fact]
    public void Global_usings_name_only_the_lowest_layer() => Assert.Equal(["global using MiniKube.Node.Kubelet.Files;"],
        Files().SelectMany(File.ReadLines).Where(line => line.StartsWith("global using", StringComparison.Ordinal)
            && (line.Contains("Node.Kubelet", StringComparison.Ordinal) || line.Contains("Limits", StringComparison.Ordinal))));

    /// <summary>It is in the root folder, so it needs no using, and it leads to every layer.</summary>
    [Fact]
    public void Only_composition_uses_KubeletParts() => Assert.All(
        Files().Where(file => File.ReadAllText(file).Contains("KubeletParts", StringComparison.Ordinal)).Select(Repository.Relative),
        file => Assert.True(Path.GetDirectoryName(file) is Root or Root + "/Composition", file));

    private static IEnumerable<string> Files() =>
        Repository.SourceFiles().Where(file => Repository.Relative(file).StartsWith(Root + "/", StringComparison.Ordinal));
}
