using MiniKube.Machinery.Hosting;

namespace MiniKube.Node.Proxy.Commands;

/// <summary>Runs the chosen variant of iptables, and all other programs unchanged.</summary>
public sealed class IptablesCommandRunner(ICommandRunner inner, IptablesPrograms programs) : ICommandRunner
{
    /// <summary>Whether that variant keeps its rules in nftables. The legacy one has no generation.</summary>
    public bool UsesNftables { get; init; }

    public uint? NftablesGeneration => inner.NftablesGeneration;

    public uint? IptablesGeneration => UsesNftables ? NftablesGeneration : null;

    public Task<CommandResult> RunAsync(string program, IReadOnlyList<string> arguments, string? input,
        CancellationToken cancellationToken) => inner.RunAsync(programs.NameOf(program), arguments, input, cancellationToken);
}
