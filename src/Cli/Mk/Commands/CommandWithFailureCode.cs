using System.CommandLine;

namespace MiniKube.Cli.Mk.Commands;

/// <summary>A command whose errors, including mistakes in its command line, have an exit code other than 1.</summary>
internal sealed class CommandWithFailureCode(string name, int failureCode, string description) : Command(name, description)
{
    public int FailureCode => failureCode;

    /// <summary>Whether it gets as much time after Ctrl+C as a <see cref="RepairingCommand"/>.</summary>
    public bool CleansUp { get; init; }
}
