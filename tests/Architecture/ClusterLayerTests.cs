namespace MiniKube.Architecture.Tests;

/// <summary>The library that runs clusters is not Kubernetes, so it may use its protections. Only they declare limits.</summary>
public sealed class ClusterLayerTests() : ProtectionTests("src/Machinery/Cluster")
{
    protected override bool IsOutOfReach(string folder, string used) => used == Limits && folder != Protections;
}
