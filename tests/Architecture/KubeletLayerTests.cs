namespace MiniKube.Architecture.Tests;

/// <summary>Lists where the kubelet's Kubernetes code meets a rule of MiniKube.</summary>
public sealed class KubeletLayerTests() : ProtectionTests(Root)
{
    private const string Root = "src/Node/Kubelet";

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

    private static IEnumerable<string> Files() =>
        Repository.SourceFiles().Where(file => Repository.Relative(file).StartsWith(Root + "/", StringComparison.Ordinal));
}
