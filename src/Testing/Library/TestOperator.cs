using System.Diagnostics;
using MiniKube.Testing.Exploring;
using MiniKube.Testing.Local;

namespace MiniKube.Testing;

/// <summary>How a search starts an operator. It is started for each run, again after a crash, and again if it ends by itself.</summary>
public sealed class TestOperator
{
    private TestOperator(Func<string, CancellationToken, Task> run) => RunInProcess = run;

    private TestOperator(Func<string, ProcessStartInfo> command) => Command = command;

    private TestOperator(LocalProgram program) => Program = program;

    private Func<string, CancellationToken, Task>? RunInProcess { get; }

    private Func<string, ProcessStartInfo>? Command { get; }

    internal LocalProgram? Program { get; }

    /// <summary>A program that takes the place of a workload's pods in each run. It has their service account, arguments, variables and
    /// files, and serves their webhooks. Apply the operator's whole manifest to the cluster before the search.</summary>
    /// <param name="program">The program, and the workload if the cluster has several.</param>
    public static TestOperator FromLocalProgram(LocalProgram program)
    {
        ArgumentNullException.ThrowIfNull(program);
        return new(program);
    }

    /// <summary>An operator that runs in the process of the test.</summary>
    /// <param name="run">Gets the path of a kubeconfig, and runs a new instance of the operator until the token is cancelled. Instances
    /// must not share state. For a crash, the instance is cut off from the cluster before it is cancelled.</param>
    public static TestOperator InProcess(Func<string, CancellationToken, Task> run)
    {
        ArgumentNullException.ThrowIfNull(run);
        return new(run);
    }

    /// <summary>An operator in any language. It is started with <c>KUBECONFIG</c> set, and is killed with its children for a crash.
    /// </summary>
    /// <param name="program">The path or name of the program.</param>
    /// <param name="arguments">Its arguments.</param>
    public static TestOperator FromCommand(string program, params string[] arguments)
    {
        ArgumentException.ThrowIfNullOrEmpty(program);
        return FromCommand(_ => new ProcessStartInfo(program, arguments));
    }

    /// <summary>An operator in any language that needs more, such as a working folder or a kubeconfig among its arguments.</summary>
    /// <param name="command">Gets the path of the kubeconfig, and returns a new description of the process.</param>
    public static TestOperator FromCommand(Func<string, ProcessStartInfo> command)
    {
        ArgumentNullException.ThrowIfNull(command);
        return new(command);
    }

    internal string? WhyOneAtATime() => Program is null ? null : LocalPod.WhyOneAtATime(Program);

    /// <summary>Creates the operator's user in the cluster of a run.</summary>
    /// <returns>The rest of the preparation. It follows <see cref="ExploreOptions.Setup"/>, which may create the workload.</returns>
    internal async Task<Func<Task<Launcher>>> PrepareAsync(TestCluster cluster, TestUser? user, CancellationToken cancellationToken)
    {
        if (Program is not null) return OpenPodAsync;
        var own = await (user is null
            ? cluster.CreateUserAsync("operator", ["system:masters"], cancellationToken)
            : cluster.CopyUserAsync(user, cancellationToken)).ConfigureAwait(false);
        return () => Task.FromResult(LauncherFor(own.Name, own.KubeconfigPath));

        async Task<Launcher> OpenPodAsync()
        {
            var pod = await cluster.OpenPodAsync(Program!, cancellationToken).ConfigureAwait(false);
            return new(pod.User, pod.RunAsync, pod);
        }
    }

    /// <summary>Not for a <see cref="Program"/>.</summary>
    internal Launcher LauncherFor(string user, string kubeconfig)
    {
        if (RunInProcess is { } run) return new(user, (_, stop) => run(kubeconfig, stop));
        var sandbox = new PlainSandbox();
        return new(user, (output, stop) => OperatorProcess.RunAsync(sandbox, Command!(kubeconfig), kubeconfig, output, stop))
        {
            ProcessId = () => sandbox.ProcessId,
        };
    }
}
