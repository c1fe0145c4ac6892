using System.Net;

namespace MiniKube.Testing.Exploring;

/// <summary>Keeps the operator of one run running, as a Deployment would.</summary>
internal sealed class Supervisor(Experiment experiment, TestCluster cluster, TestUser user, Observer observer) : IAsyncDisposable
{
    private const int MaxLineLength = 400;

    private static readonly TimeSpan FirstBackoff = TimeSpan.FromMilliseconds(100), MaxBackoff = TimeSpan.FromSeconds(2);

    private readonly Queue<string> _output = new();
    private Started? _started;
    private int _starts, _exits;

    /// <summary>How often the operator has ended by itself.</summary>
    public int Exits => Volatile.Read(ref _exits);

    public IReadOnlyList<string> Output
    {
        get
        {
            lock (_output) return [.. _output];
        }
    }

    /// <summary>Does not wait until the operator is ready.</summary>
    public void Start()
    {
        var stop = new CancellationTokenSource();
        var token = stop.Token;
        _started = new(stop, Task.Run(() => KeepRunningAsync(token), CancellationToken.None));
    }

    /// <exception cref="TestClusterException">The operator ignores its token.</exception>
    public async Task StopAsync()
    {
        if (Interlocked.Exchange(ref _started, null) is not { } started) return;
        using var stop = started.Stop;
        var stopping = Task.WhenAll(stop.CancelAsync(), started.Running);
        await stopping.WaitAsync(experiment.Options.Timeout, CancellationToken.None).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!stopping.IsCompleted)
            throw new TestClusterException("The operator goes on after its token was cancelled, so the search cannot crash or stop it.");
    }

    public async ValueTask DisposeAsync() => await StopAsync();

    private async Task KeepRunningAsync(CancellationToken stop)
    {
        for (var backoff = FirstBackoff; ; backoff = backoff * 2 < MaxBackoff ? backoff * 2 : MaxBackoff)
        {
            // What an instance has left running in the background ends with it.
            using var instance = CancellationTokenSource.CreateLinkedTokenSource(stop);
            try
            {
                if (_starts++ > 0) await PrepareRestartAsync(stop);
                await experiment.Operator.RunAsync(user.KubeconfigPath, Add, instance.Token);
                stop.ThrowIfCancellationRequested();
                Add("(ended by itself)");
            }
            catch (Exception e) when (!stop.IsCancellationRequested)
            {
                Add($"(threw {e.GetType().Name}: {e.Message})");
            }

            await instance.CancelAsync().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            Interlocked.Increment(ref _exits);
            await Task.Delay(backoff, stop);
        }
    }

    /// <summary>Deletes the Leases of the previous instance. In a real cluster they expire, and the next one waits for that.</summary>
    private async Task PrepareRestartAsync(CancellationToken cancellationToken)
    {
        Add("(restarted)");
        foreach (var lease in await observer.LeasesAsync(user.Name, cancellationToken))
        {
            try
            {
                await cluster.Api.SendAsync(HttpMethod.Delete, lease, null, cancellationToken);
            }
            catch (TestClusterException e) when (e.StatusCode == HttpStatusCode.NotFound)
            {
                // An earlier restart has deleted it.
            }
        }
    }

    private void Add(string line)
    {
        lock (_output)
        {
            if (_output.Count == Report.MaxLines) _output.Dequeue();
            _output.Enqueue(line.Length > MaxLineLength ? line[..MaxLineLength] : line);
        }
    }

    private sealed record Started(CancellationTokenSource Stop, Task Running);
}
