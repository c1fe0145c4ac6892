using System.CommandLine;

namespace MiniKube.Cli.Mk.Commands;

/// <summary>A command that repairs the cluster or stops a program after Ctrl+C, which takes longer than other commands get.</summary>
internal sealed class RepairingCommand(string name, string description) : Command(name, description)
{
    /// <summary>Enough to start all processes, and to move the data of the store back from small disks.</summary>
    public static readonly TimeSpan Limit = TimeSpan.FromMinutes(2);
}
