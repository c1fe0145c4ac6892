using System.Diagnostics;
using MiniKube.Node.Proxy.Commands;

namespace MiniKube.Node.Proxy.Nftables;

/// <summary>A table of nftables with the flag <c>owner</c>, which needs Linux 5.12. Other programs cannot change it, and
/// <c>nft flush ruleset</c> skips it. Its owner is an interactive <c>nft</c>, which ends when its input is closed. The kernel then removes
/// the table, so it never outlives this process.</summary>
internal sealed class OwnedTable : IAsyncDisposable
{
    /// <summary>nft prints nothing after a change. The answer to this command shows that the line before it has been processed.</summary>
    private const string Echo = "describe meta mark";

    private readonly Process _owner;

    private OwnedTable(Process owner) => _owner = owner;

    public bool IsLost => _owner.HasExited;

    /// <param name="table">With its family: <c>inet example</c>.</param>
    /// <param name="contents">The commands that fill the table. They are one transaction with its creation.</param>
    /// <exception cref="CommandException">nft is not installed, or the kernel refused.</exception>
    public static async Task<OwnedTable> CreateAsync(string table, IEnumerable<string> contents, ICommandRunner commands,
        StartProgram start, CancellationToken cancellationToken)
    {
        var owned = new OwnedTable(start("nft", ["--interactive"]));
        try
        {
            await owned.SendAsync($"create table {table} {{ flags owner; }}; {string.Join("; ", contents)}", cancellationToken);
            var listed = await commands.RunAsync("nft", [$"list table {table}"], null, cancellationToken);
            if (listed.ExitCode == 0)
            {
                return owned;
            }

            owned.CloseInput();
            throw new CommandException("nft: " + await owned._owner.StandardError.ReadToEndAsync(cancellationToken));
        }
        catch
        {
            await owned.DisposeAsync();
            throw;
        }
    }

    /// <summary>Returns when the table is gone.</summary>
    public async ValueTask DisposeAsync()
    {
        CloseInput();
        await _owner.WaitForExitAsync(CancellationToken.None);
        _owner.Dispose();
    }

    private async Task SendAsync(string line, CancellationToken cancellationToken)
    {
        try
        {
            await _owner.StandardInput.WriteAsync($"{line}\n{Echo}\n".AsMemory(), cancellationToken);
        }
        catch (IOException)
        {
            // nft has ended, and its error output says why.
        }

        // With GNU readline, nft also prints its prompt and its input.
        string? answer;
        do
        {
            answer = await _owner.StandardOutput.ReadLineAsync(cancellationToken);
        }
        while (answer is not null && !answer.Contains("datatype", StringComparison.Ordinal));
    }

    private void CloseInput() => _owner.StandardInput.BaseStream.Close();
}
