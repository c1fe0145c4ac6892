using System.Globalization;

namespace MiniKube.Machinery.Hosting.Loops;

/// <summary>The background loops of a process, or of a part of it. They run until they are told to stop: when one fails, or ends by itself,
/// all are stopped and the reason is thrown. Passed on to the host, it ends the process, so that nothing goes on with a
/// part missing.</summary>
public sealed class LoopGroup(TimeProvider? time = null)
{
    private readonly TimeProvider _time = time ?? TimeProvider.System;
    private readonly List<Loop> _loops = [];
    private readonly TaskCompletionSource _failed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private LoopException? _failure;

    /// <summary>How long loops that were told to stop may take. One that takes longer is left behind, which counts as a failure.</summary>
    public TimeSpan StopTimeout { get; init; } = TimeSpan.FromSeconds(5);

    /// <param name="name">What the loop does, as a failure names it: <c>lease expiry</c>.</param>
    /// <param name="run">Runs until cancelled; it may then return or throw <see cref="OperationCanceledException"/>.</param>
    public LoopGroup Add(string name, Func<CancellationToken, Task> run)
    {
        _loops.Add(new Loop(name, run));
        return this;
    }

    /// <summary>Adds work that ends by itself. Only its failure ends the group.</summary>
    public LoopGroup AddTask(string name, Func<CancellationToken, Task> run)
    {
        _loops.Add(new Loop(name, run) { MayEnd = true });
        return this;
    }

    /// <summary>Runs the loops until cancelled, and returns when they have ended. To be called once.</summary>
    /// <exception cref="LoopException">A loop failed, ended by itself, or did not stop in time.</exception>
    public Task RunAsync(CancellationToken cancellationToken) => RunAsync([], cancellationToken);

    /// <summary>As above, with a main loop that needs the others: they are told to stop only when it has ended.</summary>
    /// <exception cref="LoopException">A loop failed, ended by itself, or did not stop in time.</exception>
    public Task RunAsync(string name, Func<CancellationToken, Task> main, CancellationToken cancellationToken) =>
        RunAsync([new Loop(name, main)], cancellationToken);

    private async Task RunAsync(IReadOnlyList<Loop> main, CancellationToken cancellationToken)
    {
        using var stopMain = new CancellationTokenSource();
        using var stopOthers = new CancellationTokenSource();
        var others = Start(_loops, stopOthers.Token);
        var first = Start(main, stopMain.Token);
        await _failed.Task.WaitAsync(cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await StopAsync(first, stopMain);
        await StopAsync(others, stopOthers);
        if (_failure is not null) throw _failure;
    }

    private List<Running> Start(IReadOnlyList<Loop> loops, CancellationToken stop) =>
        [.. loops.Select(l => new Running(l.Name, WatchAsync(l, stop)))];

    /// <summary>Never throws, so that a loop that was left behind does not end as an unobserved exception.</summary>
    private async Task WatchAsync(Loop loop, CancellationToken stop)
    {
        try
        {
            await Task.Run(() => loop.Run(stop), CancellationToken.None);
            if (!loop.MayEnd && !stop.IsCancellationRequested) Fail(new LoopException($"{loop.Name} ended unexpectedly"));
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            // Told to stop, it stopped.
        }
        catch (Exception e)
        {
            Fail(new LoopException($"{loop.Name}: {e.Message}", e));
        }
    }

    private async Task StopAsync(List<Running> loops, CancellationTokenSource stop)
    {
        await stop.CancelAsync();
        try
        {
            await Task.WhenAll(loops.Select(l => l.Task)).WaitAsync(StopTimeout, _time, CancellationToken.None);
        }
        catch (TimeoutException)
        {
            var late = string.Join(", ", loops.Where(l => !l.Task.IsCompleted).Select(l => l.Name));
            Fail(new LoopException(
                string.Create(CultureInfo.InvariantCulture, $"{late} did not stop within {StopTimeout.TotalSeconds:0.#}s")));
        }
    }

    /// <summary>The first failure is the reason; what fails after it mostly follows from it.</summary>
    private void Fail(LoopException failure)
    {
        if (Interlocked.CompareExchange(ref _failure, failure, null) is null) _failed.TrySetResult();
    }

    private sealed record Loop(string Name, Func<CancellationToken, Task> Run)
    {
        public bool MayEnd { get; init; }
    }

    private sealed record Running(string Name, Task Task);
}

/// <summary>A loop of a <see cref="LoopGroup"/> is missing. The message names the loop and the reason.</summary>
public sealed class LoopException(string message, Exception? reason = null) : Exception(message, reason);
