namespace MiniKube.Architecture.Tests;

/// <summary>Holds the layers of the library that runs clusters.</summary>
public sealed class ClusterLayerTests() : LayerTests("src/Machinery/Cluster", Layers)
{
    private static readonly (string Folder, string[] MayUse)[] Layers = InOrder(
        "Manifests", "Protections", "Processes", "Images", "Pki", "Network", "Joining", "Faults", "Status", "Addons", "Machine", "Packages",
        "Layout", "Simulated", "Observation", "Lifecycle", "Kinds");
}
