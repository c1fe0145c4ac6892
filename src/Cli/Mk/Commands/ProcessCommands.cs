using System.CommandLine;
using System.Globalization;
using MiniKube.Cli.Mk.Commands.Simulated;
using MiniKube.Cli.Mk.Needs;
using MiniKube.Cli.Mk.Parsing;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Layout;
using MiniKube.Machinery.Cluster.Lifecycle;
using MiniKube.Machinery.Cluster.Model;
using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Cli.Mk.Commands;

/// <summary><c>mk kill</c>, <c>start</c>, <c>stop</c>, <c>pause</c> and <c>resume</c>, for one or more processes of the cluster.</summary>
public static class ProcessCommands
{
    public static IEnumerable<Command> Build(TimeProvider time)
    {
        yield return Kill(time);
        yield return Build("start", "Start processes that are not running", time, async (process, _, cancellationToken) =>
            await process.StartAsync(cancellationToken)
                ? $"started, pid {(process.Find()?.Pid ?? process.ReadRecord()!.Pid).ToString(CultureInfo.InvariantCulture)}"
                : "already running");
        yield return Build("stop", "Stop processes with SIGTERM, and SIGKILL after 10 seconds; they are not restarted", time,
            async (process, _, cancellationToken) =>
                await process.StopAsync(cancellationToken) ? "stopped"
                : process.ReadRecord() is { Failure: not null } ? "had already failed; it will not be restarted"
                : throw NotRunning(process));
        yield return Build("pause", "Freeze processes (SIGSTOP): they keep their connections but do not respond", time,
            (process, _, _) => Sent(process, process.Pause(), "paused"));
        yield return Build("resume", "Continue paused processes (SIGCONT)", time,
            (process, _, _) => process.Find() is { IsPaused: false }
                ? Task.FromResult("is not paused")
                : Sent(process, process.Resume(), "resumed"));
        yield return Ended(time);
        yield return ArrangeMounts();
    }

    private static Command Kill(TimeProvider time)
    {
        var signal = new Option<string>("--signal", "-s")
        {
            Description = "signal to send, by name or number",
            DefaultValueFactory = _ => "KILL",
            HelpName = "SIGNAL",
        };
        var command = Build("kill", "Kill processes, or nodes with their containers, without warning (SIGKILL); they stay down until `mk start`", time,
            (process, result, _) =>
            {
                var parsed = Parse(result);
                var ends = parsed is Signal.Kill or Signal.Terminate or Signal.Interrupt or Signal.Quit or Signal.Abort;
                return Sent(process, ends ? process.Kill(parsed) : process.Send(parsed), $"received signal {(int)parsed}");
            }, killsContainers: result => Parse(result) == Signal.Kill);
        command.Options.Add(signal);
        return command;

        Signal Parse(ParseResult result) =>
            Signals.Parse(result.GetValue(signal)!) ?? throw new CommandException($"unknown signal \"{result.GetValue(signal)}\"");
    }

    /// <summary>Called by the shells that wait for the processes, not by users.</summary>
    private static Command Ended(TimeProvider time)
    {
        var name = new Argument<string>("NAME");
        var pid = new Argument<int>("PID");
        var code = new Argument<int>("CODE");
        var state = StateOption.Create();
        var command = new Command("ended", "Restart a process that ended by itself") { name, pid, code, state };
        command.WorksEverywhere();
        command.Hidden = true;
        command.SetAction(async (result, cancellationToken) =>
        {
            var process = result.OpenCluster(state, time).Process(result.GetValue(name)!);
            await new CrashRestart(process, time).RunAsync(result.GetValue(pid), result.GetValue(code), cancellationToken);
            return 0;
        });
        return command;
    }

    /// <summary>Called by <see cref="GuardedRuntimes"/>, not by users.</summary>
    private static Command ArrangeMounts()
    {
        var (runtime, bundle) = (new Argument<string>("RUNTIME"), new Argument<string>("BUNDLE"));
        var command = new Command(GuardedRuntimes.Command, "Rewrite the mounts in the OCI bundle of a container") { runtime, bundle };
        command.Hidden = true;
        command.SetAction(result => GuardedRuntimes.ArrangeMounts(result.GetValue(runtime)!, result.GetValue(bundle)!));
        return command;
    }

    private static Task<string> Sent(ClusterProcess process, bool wasRunning, string outcome) =>
        wasRunning ? Task.FromResult(outcome) : throw NotRunning(process);

    private static CommandException NotRunning(ClusterProcess process) => new($"{process.Name} is not running");

    private static Command Build(string verb, string description, TimeProvider time,
        Func<ClusterProcess, ParseResult, CancellationToken, Task<string>> act, Func<ParseResult, bool>? killsContainers = null)
    {
        var names = new Argument<string[]>("NAME")
        {
            Description = "a process that `mk status` lists, such as store-1 or kubelet-node-1, or a node with all its processes",
            Arity = ArgumentArity.OneOrMore,
        };
        var state = StateOption.Create();
        var command = new Command(verb, description) { names, state };
        command.RequiresRoot().WorksEverywhere();
        command.SetAction(async (result, cancellationToken) =>
        {
            var cluster = result.OpenCluster(state, time);
            var targets = cluster.Kind.Targets();
            targets.RequireOwn(cluster, verb, result.GetValue(names)!);
            var simulated = targets.NodesWithoutProcesses(cluster, result.GetValue(names)!);
            await SimulatedNodeCommands.RunAsync(cluster, verb, killsContainers?.Invoke(result) == false, simulated, cancellationToken);
            var real = result.GetValue(names)!.Where(name => !simulated.Contains(name)).ToList();
            foreach (var process in real.SelectMany(name => targets.ProcessesOf(cluster, verb, name)).ToList())
                await Console.Out.WriteLineAsync($"{process.Name} {await act(process, result, cancellationToken)}", CancellationToken.None);
            foreach (var node in real.Where(n => killsContainers?.Invoke(result) == true && cluster.NodeNumber(n) > 0))
                await Console.Out.WriteLineAsync($"{node} lost {cluster.KillContainers(node)} pods", CancellationToken.None);
            return 0;
        });
        return command;
    }
}
