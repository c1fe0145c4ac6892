using MiniKube.Machinery.Api.Rules;
using MiniKube.Node.Proxy.Commands;

namespace MiniKube.Node.Proxy.Iptables;

/// <summary>A packet filter of the node, as iptables-save and iptables-restore see it.</summary>
public interface IIptables
{
    /// <inheritdoc cref="ICommandRunner.IptablesGeneration"/>
    uint? Generation => null;

    /// <summary>A table in the text form of iptables-save.</summary>
    Task<string> SaveAsync(string table, CancellationToken cancellationToken);

    /// <summary>Applies a restore script without flushing what it does not name. Each COMMIT block is atomic.</summary>
    /// <exception cref="CommandException">A line was refused; the block it is in changed nothing.</exception>
    Task RestoreAsync(string script, CancellationToken cancellationToken);

    /// <summary>Whether the chain exists and has a rule, without reading the table.</summary>
    Task<bool> HasRulesAsync(string table, string chain, CancellationToken cancellationToken);
}

/// <summary>Runs the installed iptables programs (either variant, nft or legacy), waiting for other users' lock.</summary>
/// <param name="family">IPv4 unless it is given.</param>
public sealed class ProcessIptables(ICommandRunner commands, IpFamily? family = null) : IIptables
{
    private readonly string _program = ProgramOf(family ?? IpFamily.V4);

    public uint? Generation => commands.IptablesGeneration;

    public static string ProgramOf(IpFamily family) => family == IpFamily.V4 ? "iptables" : "ip6tables";

    public Task<string> SaveAsync(string table, CancellationToken cancellationToken) =>
        commands.RequireAsync(_program + "-save", ["-t", table], null, cancellationToken);

    public Task RestoreAsync(string script, CancellationToken cancellationToken) =>
        commands.RequireAsync(_program + "-restore", ["-w", "5", "--noflush"], script, cancellationToken);

    public async Task<bool> HasRulesAsync(string table, string chain, CancellationToken cancellationToken)
    {
        var result = await commands.RunAsync(_program, ["-w", "5", "-t", table, "-S", chain, "1"], null, cancellationToken);
        return result.Output.Contains($"-A {chain} ", StringComparison.Ordinal);
    }
}
