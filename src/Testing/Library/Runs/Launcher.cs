using System.Diagnostics;
using MiniKube.Testing.Local;

namespace MiniKube.Testing.Runs;

/// <summary>Starts instances of the operator in one cluster.</summary>
/// <param name="RunAsync">Takes a receiver of output, and ends when the instance has ended.</param>
/// <param name="Pod">Null unless the operator takes the place of a workload.</param>
internal sealed record Launcher(string User, Func<Action<string>, CancellationToken, Task> RunAsync, LocalPod? Pod = null)
    : IAsyncDisposable
{
    /// <summary>The running instance is this process or descends from it.</summary>
    public Func<int?> ProcessId { get; init; } = () => Pod?.ProcessId;

    /// <summary>Creates the operator's user in the cluster of a run.</summary>
    /// <returns>The rest of the preparation. It follows <see cref="ExploreOptions.Setup"/>, which may create the workload.</returns>
    public static async Task<Func<Task<Launcher>>> PrepareAsync(TestOperator testOperator, TestCluster cluster, TestUser? user,
        CancellationToken cancellationToken)
    {
        return testOperator.Code switch
        {
            LocalProgram program => async () => OfPod(await cluster.OpenPodAsync(program, cancellationToken)),
            Func<string, ProcessStartInfo> command => await WithUserAsync(own => OfCommand(own.Name, own.KubeconfigPath, command)),
            Func<string, CancellationToken, Task> run =>
                await WithUserAsync(own => new(own.Name, (_, stop) => run(own.KubeconfigPath, stop))),
        };

        async Task<Func<Task<Launcher>>> WithUserAsync(Func<TestUser, Launcher> create)
        {
            var own = user is null
                ? await cluster.CreateUserAsync("operator", ["system:masters"], cancellationToken)
                : await cluster.CopyUserAsync(user, cancellationToken);
            return () => Task.FromResult(create(own));
        }
    }

    public static Launcher OfCommand(string user, string kubeconfig, Func<string, ProcessStartInfo> command)
    {
        var sandbox = new PlainSandbox();
        return new(user, (output, stop) => ClientProcess.RunAsync(sandbox, command(kubeconfig), kubeconfig, output, stop))
        {
            ProcessId = () => sandbox.ProcessId,
        };
    }

    public ValueTask DisposeAsync() => Pod?.DisposeAsync() ?? ValueTask.CompletedTask;

    private static Launcher OfPod(LocalPod pod) => new(pod.User, pod.RunAsync, pod);
}
