namespace MiniKube.Node.Simulator.Behaviors;

/// <summary>What a container shows to those who ask its node. A member is null if no annotation or rule has set it.</summary>
public sealed record ContainerOutput
{
    internal static ContainerOutput None { get; } = new();

    public string? Log { get; init; }

    /// <summary>The log of the run before the last restart, if it differs.</summary>
    public string? PreviousLog { get; init; }

    /// <summary>The first that matches a command counts.</summary>
    public IReadOnlyList<CommandAnswer> Commands { get; init; } = [];

    public Quantity? Cpu { get; init; }

    public Quantity? Memory { get; init; }
}
