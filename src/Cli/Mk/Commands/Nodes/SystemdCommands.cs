using System.CommandLine;
using MiniKube.Cli.Mk.Parsing;
using MiniKube.Cli.Mk.Printing;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Model;
using MiniKube.Machinery.Cluster.Processes;
using MiniKube.Machinery.Cluster.Status;

namespace MiniKube.Cli.Mk.Commands.Nodes;

/// <summary><c>systemctl</c> and <c>journalctl</c> in the shell of <c>mk ssh</c>. Nodes have no systemd; their units are the processes
/// that mk runs for them.</summary>
public static class SystemdCommands
{
    private const int Inactive = 3;

    private static readonly Dictionary<string, ProcessKind> Units = new(StringComparer.Ordinal)
    {
        ["kubelet"] = ProcessKind.Kubelet,
        ["containerd"] = ProcessKind.Containerd,
        ["kube-proxy"] = ProcessKind.Proxy,
    };

    public static Command Systemctl(TimeProvider time)
    {
        var command = new Command("systemctl", $"Control the units of a node: {string.Join(", ", Units.Keys)}");
        command.Hidden = !SshCommand.IsOnNode;
        Add("status", "Show whether a unit runs, and the end of its log", async (unit, process, _) =>
        {
            await Console.Out.WriteLineAsync(Status(unit, process, time.GetUtcNow()), CancellationToken.None);
            return process.IsRunning ? 0 : Inactive;
        });
        Add("is-active", "Print whether a unit runs", async (_, process, _) =>
        {
            await Console.Out.WriteLineAsync(process.IsRunning ? "active" : "inactive", CancellationToken.None);
            return process.IsRunning ? 0 : Inactive;
        });
        Add("start", "Start a unit", (_, process, cancellationToken) => DoneAsync(process.StartAsync(cancellationToken)));
        Add("stop", "Stop a unit", (_, process, cancellationToken) => DoneAsync(process.StopAsync(cancellationToken)));
        Add("restart", "Stop and start a unit", async (_, process, cancellationToken) =>
        {
            await process.StopAsync(cancellationToken);
            return await DoneAsync(process.StartAsync(cancellationToken));
        });
        return command;

        void Add(string verb, string description, Func<string, ClusterProcess, CancellationToken, Task<int>> run)
        {
            var unit = new Argument<string>("UNIT");
            var subcommand = new Command(verb, description) { unit, NoPager() };
            subcommand.SetAction((given, token) =>
                run(NameOf(given.GetValue(unit)!), Find(given.Kinds, given.GetValue(unit)!, time), token));
            command.Add(subcommand);
        }
    }

    public static Command Journalctl(TimeProvider time)
    {
        var unit = new Option<string>("--unit", "-u") { Description = "the unit whose log is shown", Required = true };
        var follow = new Option<bool>("--follow", "-f") { Description = "show the last lines, and then new ones" };
        var lines = new Option<int?>("--lines", "-n") { Description = "the number of lines to show" };
        var end = new Option<bool>("--pager-end", "-e") { Description = "show the last 1000 lines" };
        var catalog = new Option<bool>("--catalog", "-x") { Description = "add explanations from the message catalog, which is empty" };
        var command = new Command("journalctl", "Show the log of a unit of a node") { unit, follow, lines, end, catalog, NoPager() };
        command.Hidden = !SshCommand.IsOnNode;
        command.SetAction((given, cancellationToken) => LogTail.CopyAsync(Find(given.Kinds, given.GetValue(unit)!, time).Spec.LogFile,
            given.GetValue(lines) ?? (given.GetValue(follow) ? 10 : given.GetValue(end) ? 1000 : null), given.GetValue(follow),
            Console.Out, time, cancellationToken));
        return command;
    }

    private static Option<bool> NoPager() => new("--no-pager") { Description = "there never is one" };

    private static string NameOf(string unit) => unit.EndsWith(".service", StringComparison.Ordinal) ? unit[..^".service".Length] : unit;

    private static ClusterProcess Find(KindTable kinds, string unit, TimeProvider time)
    {
        var node = Environment.GetEnvironmentVariable(SshCommand.NodeVariable)
            ?? throw new CommandException("this command is for the shell of `mk ssh NODE`");
        return Units.TryGetValue(NameOf(unit), out var kind)
            ? kinds.Open(ClusterPaths.From(null), time).ProcessesOf(node).First(p => p.Spec.Kind == kind)
            : throw new CommandException($"Unit {NameOf(unit)}.service could not be found. The units are {string.Join(", ", Units.Keys)}.");
    }

    private static string Status(string unit, ClusterProcess process, DateTimeOffset now)
    {
        var (running, record) = (process.Find(), process.ReadRecord());
        var active = running is not null ? $"active ({(running.IsPaused ? "frozen" : "running")}){Since(record?.StartedAt)}"
            : process.IsStopped || record?.Failure is null ? $"inactive (dead){Since(process.StoppedAt)}"
            : $"activating (auto-restart) (Result: {record.Failure})";
        var details = running is null ? "" : $"""

               Main PID: {running.Pid} ({Path.GetFileName(process.Spec.FileName)})
                 Memory: {running.ResidentBytes >> 20}M
            """;
        return $"""
            {(running is null ? '○' : '●')} {unit}.service - {process.Name}
                 Loaded: loaded (by mk, in place of systemd)
                 Active: {active}{details}

            {LogTail.Of(process.Spec.LogFile, 10)}
            """;

        string Since(DateTimeOffset? time) =>
            time is { } then ? FormattableString.Invariant($" since {then:ddd yyyy-MM-dd HH:mm:ss} UTC; {Age.Short(now - then)} ago") : "";
    }

    private static async Task<int> DoneAsync(Task work)
    {
        await work;
        return 0;
    }
}
