using MiniKube.Testing.Connecting;
using MiniKube.Testing.Local;
using MiniKube.Testing.Waiting;

namespace MiniKube.Testing;

/// <summary>A <see cref="LocalProgram"/> that has been started. It is killed with its children when it is disposed, when its cluster
/// stops, or when this process ends. If it ends by itself, it is restarted only if its mounted files have changed.</summary>
public sealed class RunningProgram : IAsyncDisposable
{
    private readonly LocalPod _pod;
    private readonly LastLines _lastLines = new();
    private readonly Task<int> _exit;

    private RunningProgram(LocalPod pod)
    {
        _pod = pod;
        _exit = RunAsync();
    }

    /// <summary>The user that the API server sees, such as <c>system:serviceaccount:default:manager</c>.</summary>
    public string User => _pod.User;

    /// <summary>The name of the pod whose place the program has taken.</summary>
    public string PodName => _pod.PodName;

    /// <summary>A warning for each Service or pod that the program has called, and that none of its <see cref="LocalProgram.Answers"/>
    /// has answered. It is empty if the program uses the network of this machine.</summary>
    public IReadOnlyList<string> UnansweredCalls => _pod.UnansweredCalls;

    /// <summary>Waits until the program has ended, and returns its exit code.</summary>
    /// <exception cref="TestClusterException">The cluster has stopped.</exception>
    public Task<int> WaitForExitAsync(CancellationToken cancellationToken = default) => _exit.WaitAsync(cancellationToken);

    /// <summary>Sends SIGTERM, waits until the program has ended, and returns its exit code. On Windows, the program is killed.</summary>
    public Task<int> StopAsync(CancellationToken cancellationToken = default)
    {
        _pod.Send(StopSignal.Terminate);
        return WaitForExitAsync(cancellationToken);
    }

    /// <summary>Kills the program, deletes its files, and frees its place.</summary>
    public async ValueTask DisposeAsync()
    {
        await _pod.DisposeAsync().ConfigureAwait(false);
        await ((Task)_exit).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    /// <summary>Takes over the pod, and returns when the program is ready.</summary>
    internal static async Task<RunningProgram> StartAsync(LocalPod pod, TimeSpan timeout, CancellationToken cancellationToken)
    {
        var program = new RunningProgram(pod);
        using var patience = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        patience.CancelAfter(timeout.OrInfinite());
        var ready = pod.WaitUntilReadyAsync(patience.Token);
        var first = await Task.WhenAny(ready, program._exit).ConfigureAwait(false);
        if (ready.IsCompletedSuccessfully && !program._exit.IsFaulted) return program;
        await patience.CancelAsync().ConfigureAwait(false);
        await program.DisposeAsync().ConfigureAwait(false);
        cancellationToken.ThrowIfCancellationRequested();
        await program._exit.ConfigureAwait(false);
        var problem = first == ready ? $"did not become ready: {pod.WhyNotReady}" : "ended before it was ready";
        throw new TestClusterException(program._lastLines.Below($"The program {problem}. The end of its output:", indent: "  "));
    }

    private async Task<int> RunAsync()
    {
        await using (_pod.ConfigureAwait(false))
            return await _pod.RunWithRestartsAsync(_lastLines.Add, _ => Task.CompletedTask, CancellationToken.None).ConfigureAwait(false);
    }
}
