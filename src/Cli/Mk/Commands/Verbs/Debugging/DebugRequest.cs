using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.Cli.Mk.Commands.Verbs.Debugging;

/// <summary>What a command line of <c>mk debug</c> asks for. A text that is not given is null, never empty.</summary>
internal sealed record DebugRequest
{
    public required IReadOnlyList<string> Targets { get; init; }

    public required IReadOnlyList<string> Command { get; init; }

    public bool CommandIsArguments { get; init; }

    public string? Image { get; init; }

    public string? PullPolicy { get; init; }

    public string? Container { get; init; }

    public required IReadOnlyList<EnvVar> Env { get; init; }

    public bool HasInput { get; init; }

    public bool HasTerminal { get; init; }

    public bool Attaches { get; init; }

    public bool IsQuiet { get; init; }

    public string? TargetContainer { get; init; }

    public required DebugProfile Profile { get; init; }

    /// <summary>Null if the pod itself gets an ephemeral container.</summary>
    public PodCopy? Copy { get; init; }
}

/// <param name="Images">By the name of the container; <c>*</c> stands for all others.</param>
internal sealed record PodCopy(string Name, IReadOnlyDictionary<string, string> Images)
{
    /// <summary>Null leaves it to the pod, and then to the profile.</summary>
    public bool? SharesProcesses { get; init; }

    public bool IsOnSameNode { get; init; }

    public bool ReplacesOriginal { get; init; }

    public bool KeepsLabels { get; init; }

    public bool KeepsAnnotations { get; init; }

    public bool KeepsLiveness { get; init; }

    public bool KeepsReadiness { get; init; }

    public bool KeepsStartup { get; init; }

    public bool KeepsInitContainers { get; init; }
}
