namespace MiniKube.Node.Simulator.Behaviors;

/// <summary>The labels and annotations of nodes. Those of pods are in <see cref="BehaviorSettings"/>.</summary>
public static class SimulatorKeys
{
    public const string Prefix = "simulator.mk.dev/";

    /// <summary>The label that assigns a Node to a simulator.</summary>
    public const string Pool = Prefix + "pool";

    /// <summary>While this annotation is <c>true</c>, a node sends nothing.</summary>
    public const string Dead = Prefix + "dead";

    /// <summary>While this annotation is <c>true</c>, a GPU of the node is unhealthy.</summary>
    public static string FailedGpu(int index) => $"{Prefix}failed.gpu-{index}";
}
