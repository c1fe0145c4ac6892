using System.Text.RegularExpressions;

namespace MiniKube.Architecture.Tests;

/// <summary>The controller manager keeps pods without some members (<c>KeptPods.cs</c>), so the code that it runs must not read them.
/// If a controller needs one of them, keep it there.</summary>
public sealed partial class DroppedPodMemberTests
{
    private static readonly string[] Folders =
    [
        "src/ControlPlane/ControllerManager/Controllers/", "src/ControlPlane/ControllerManager/Protections/",
        "src/Machinery/Controllers/", "src/Machinery/Api/Rules/",
    ];

    // PodContainers only copies the mounts of ephemeral containers. Only nodes use PodPhases and ProjectedSources.
    [Fact]
    public void No_controller_reads_what_is_not_kept() =>
        Assert.Equal(["PodContainers.cs", "PodPhases.cs", "ProjectedSources.cs"], FilesWith(NotKept()));

    // The first two look for claims. The third creates a pod from a template.
    [Fact]
    public void Only_code_that_needs_no_projected_volumes_reads_the_volumes_of_pods() =>
        Assert.Equal(["EphemeralVolumeController.cs", "PodClaim.cs", "StatefulPods.cs"], FilesWith(Volumes()));

    private static IEnumerable<string?> FilesWith(Regex pattern) => Repository.SourceFiles()
        .Where(f => Folders.Any(Repository.Relative(f).StartsWith) && pattern.IsMatch(File.ReadAllText(f)))
        .Select(Path.GetFileName).Order(StringComparer.Ordinal);

    [GeneratedRegex(@"\b(VolumeMounts|ContainerID|Projected|StartedAt"
        + @"|PodScheduled|PodReadyToStartContainers|Initialized|ContainersReady)\b")]
    private static partial Regex NotKept();

    [GeneratedRegex(@"\.Volumes\b|[{,] Volumes[:.]")]
    private static partial Regex Volumes();
}
