namespace MiniKube.Kubelet.Tests;

/// <summary>Tests that mount loop devices run alone. The mount namespace of another test would keep copies of their mounts.</summary>
[CollectionDefinition(nameof(LoopDevices), DisableParallelization = true)]
public sealed class LoopDevices;
