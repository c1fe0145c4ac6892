using System.CommandLine;
using MiniKube.Cli.Mk.Help;
using MiniKube.Cli.Mk.Kinds;
using MiniKube.Cli.Mk.Needs;
using MiniKube.Cli.Mk.Parsing;
using MiniKube.Machinery.Cluster.Model;

namespace MiniKube.Mk.Tests.Reference;

/// <summary>Writes the manual's table of what works in which kind of cluster.</summary>
internal static class KindsPage
{
    public static string Text(GroupedCommands root) => $"""
        # Kinds of cluster

        The same components run in every kind of cluster, but not every [command](commands.md) applies to each.

        | kind | started with |
        |---|---|
        {string.Join('\n', MkKinds.Table.All.Select(kind => $"| {kind.Name} | `{StartOf(kind)}` |"))}

        ## What works where

        "root" means that the command works, and needs `sudo`. Where the table says "no", `mk` refuses the command and says what to do
        instead. A command stands for its subcommands too, unless they are listed themselves. Commands that are not listed, such as `get`
        and `apply`, need at most a kubeconfig.

        | commands | {string.Join(" | ", MkKinds.Table.All.Select(kind => kind.Name))} |
        |---|{string.Concat(MkKinds.Table.All.Select(_ => "---|"))}
        {string.Join('\n', Rows(root))}

        - Commands with `--state` read the cluster's state folder. Where that belongs to another user, they need `sudo` too.
        - With compose, commands run as root in a container: `docker compose exec console mk status`. `mk image` also works outside of it.
        - On a machine, the commands for processes act on that machine. `store`, `token`, `kubeconfig` and `console` need a machine of the
          control plane.
        - With `--endpoints`, `--data-dir`, `--backup-dir` or `--backup-url`, `mk store` uses what the flag names, whatever the kind.
        - [`mk explore`](explore.md) needs neither a cluster nor root, because it starts simulated clusters of its own.
          [`mk local`](../test/local.md) needs a simulated cluster.
        - In a simulated cluster, `exec`, `top` and the `logs` of a pod show
          [what the pod was told](simulated-nodes.md#logs-commands-and-usage). No container runs, so a Job that tests something
          passes without running.

        """;

    private static string StartOf(ClusterKind kind) =>
        kind.StartCommand.Split(' ', 2) is ["mk", _] && kind.NeedsRoot ? $"sudo {kind.StartCommand}" : kind.StartCommand;

    private static IEnumerable<string> Rows(GroupedCommands root) => CommandsPage.Documented(root)
        .Where(command => command.Action is not null && command.DeclaredNeeds() is not null)
        .GroupBy(Cells, Representative)
        .Select(row => $"| {string.Join(", ", row.Distinct().Select(command => $"`{command.FullName()}`"))} | {row.Key} |");

    /// <summary>The command itself, or the highest parent that has the same row, as have most of its subcommands.</summary>
    private static Command Representative(Command command) => command.Lineage().Skip(1)
        .TakeWhile(parent => (parent.Action is null || Cells(parent) == Cells(command))
            && parent.Subcommands.Count(c => Cells(c) == Cells(command)) * 2 > parent.Subcommands.Count)
        .LastOrDefault(command);

    private static string Cells(Command command) => string.Join(" | ", MkKinds.Table.All.Select(kind =>
        !command.WorksIn(kind) ? "no"
        : command.DeclaredRoot() is not { } root || !root.AppliesTo(kind) ? "yes"
        : root.OnlyWith is { } flag ? $"root with `{flag.Name}`"
        : "root"));
}
