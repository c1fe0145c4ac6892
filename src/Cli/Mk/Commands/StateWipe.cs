using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Lifecycle;
using MiniKube.Machinery.Cluster.Model;

namespace MiniKube.Cli.Mk.Commands;

/// <summary><c>mk down --wipe</c>, the only command that deletes volumes, backups or the recovery key.</summary>
internal sealed class StateWipe(KindTable kinds, ClusterPaths paths, Progress progress, TimeProvider time)
{
    private readonly KeptData _kept = new(paths);

    /// <summary>Where the answer to the question comes from; null if there is no terminal, so that none is asked.</summary>
    public TextReader? Terminal { get; init; } = Console.IsInputRedirected || Console.IsErrorRedirected ? null : Console.In;

    public TextWriter Error { get; init; } = Console.Error;

    /// <param name="timeout">For each call to a container runtime.</param>
    /// <exception cref="CommandException">The user has not agreed. Nothing was changed.</exception>
    public async Task RunAsync(TimeSpan timeout, CancellationToken cancellationToken)
    {
        var isCleared = UnfinishedChange.Read(paths) == MachineChange.Clear;
        if (isCleared || (!File.Exists(paths.SpecFile) && _kept.IsLeftOver))
        {
            await ConfirmAsync(cancellationToken);
            if (isCleared) MachineFolder.Clear(paths);
            _kept.Delete();
        }
        else
        {
            await DeleteClusterAsync(kinds.Open(paths, time), timeout, cancellationToken);
        }

        progress.Line("✓", "state", Directory.Exists(paths.Root) ? $"deleted from {paths.Root}" : $"{paths.Root} deleted");
        foreach (var left in _kept.Describe())
            progress.Line("!", "kept", _kept.DescribeDeletable().Contains(left) ? left : $"{left}, on a disk of its own");
    }

    private async Task DeleteClusterAsync(LocalCluster cluster, TimeSpan timeout, CancellationToken cancellationToken)
    {
        var kind = cluster.Kind.Commands();
        if (kind.ConfirmsWipe || _kept.HasFormerCluster) await ConfirmAsync(cancellationToken);
        await DownCommand.StopAsync(cluster, timeout, progress, cancellationToken);
        await kind.ForgetAsync(cluster, progress, cancellationToken);
        StateFolder.Delete(paths);
    }

    private async Task ConfirmAsync(CancellationToken cancellationToken)
    {
        if (_kept.DescribeDeletable() is not [_, ..] lines) return;
        await Error.WriteLineAsync($"This deletes {paths.Root} for good, with:{string.Concat(lines.Select(line => $"\n  {line}"))}",
            CancellationToken.None);
        if (Terminal is null) return;
        await Error.WriteAsync("Delete them? [y/N] ", CancellationToken.None);
        // The console reads synchronously, and would not notice Ctrl+C.
        var answer = await Task.Run(Terminal.ReadLine, cancellationToken).WaitAsync(cancellationToken);
        if (answer?.Trim().ToUpperInvariant() is not ("Y" or "YES"))
            throw new CommandException("nothing was deleted; `mk reset` clears a machine and keeps these");
    }
}
