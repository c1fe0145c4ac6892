namespace MiniKube.Node.Simulator.Behaviors;

/// <summary>How a container departs from the default.</summary>
internal sealed record ContainerBehavior
{
    /// <summary>The exit code after SIGKILL.</summary>
    public const int Killed = 137;

    public static ContainerBehavior Default { get; } = new();

    public bool Crashes { get; init; }

    public int? ExitCode { get; init; }

    public bool IsOomKilled { get; init; }

    /// <summary>What the container writes to its <c>terminationMessagePath</c>.</summary>
    public string? TerminationMessage { get; init; }

    public TimeSpan? RunTime { get; init; }

    public bool KeepsRunning { get; init; }

    public bool IsNeverReady { get; init; }

    public bool FailsToPull { get; init; }

    public TimeSpan StartDelay { get; init; }

    public TimeSpan StopDelay { get; init; }

    public ContainerOutput Output { get; init; } = ContainerOutput.None;

    /// <summary>The code with which the container exits by itself, or null if it does not.</summary>
    /// <param name="completes">Whether a container like this one ends by default.</param>
    public int? ExitsWith(bool completes) =>
        IsOomKilled ? Killed
        : Crashes ? ExitCode is null or 0 ? 1 : ExitCode
        : ExitCode ?? (RunTime is not null || (completes && !KeepsRunning) ? 0 : null);
}
