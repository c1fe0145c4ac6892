using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using MiniKube.Machinery.Hosting;
using MiniKube.Testing.Host.Logging;

namespace MiniKube.Testing.Host.Clusters;

/// <summary>The components of one cluster. They are started in steps, and stopped in the reverse order.</summary>
internal sealed class RunningComponents(ILoggerFactory logs) : IAsyncDisposable
{
    private readonly Stack<IHost> _hosts = new();
    private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private Task? _stopped;

    /// <summary>Completes when a component has ended. <see cref="StopAsync"/> then throws the reason.</summary>
    public Task Ended => _ended.Task;

    /// <summary>Starts components, and does not wait until they are ready.</summary>
    public async Task StartAsync(Action<IServiceCollection> add)
    {
        var builder = Microsoft.Extensions.Hosting.Host.CreateEmptyApplicationBuilder(settings: null);
        add(builder.Services.AddSingleton(logs).LeaveSignalsToProcess());
        var host = builder.Build();
        _hosts.Push(host);
        host.Services.GetRequiredService<IHostApplicationLifetime>().ApplicationStopping.Register(() => _ended.TrySetResult());
        await host.StartAsync();
    }

    /// <summary>Waits for something that the components do. If one of them fails first, stops all and throws its error.</summary>
    public async Task UntilAsync(Func<CancellationToken, Task> condition, CancellationToken cancellationToken)
    {
        using var waiting = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var met = condition(waiting.Token);
        if (await Task.WhenAny(met, Ended) == met)
        {
            await met;
            return;
        }

        await waiting.CancelAsync();
        await met.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await StopAsync();
        throw new InvalidOperationException("a component ended while the cluster was starting");
    }

    /// <summary>Stops all components, once. If one had failed before, this throws the error of the lowest, because it explains the others.
    /// </summary>
    public Task StopAsync()
    {
        lock (_hosts) return _stopped ??= Task.Run(StopInOrderAsync);
    }

    /// <summary>Makes a failure visible at once: requests then fail, and the log ends with the reason.</summary>
    public async Task StopOnFailureAsync()
    {
        await Ended;
        await DisposeAsync();
    }

    public async ValueTask DisposeAsync() => await StopAsync().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

    /// <summary>On a busy machine, a component can miss its time limit for stopping. That must not fail a test.</summary>
    private async Task StopInOrderAsync()
    {
        var (hadFailed, failed) = (Ended.IsCompleted, Task.CompletedTask);
        while (_hosts.TryPop(out var host))
        {
            var stopping = host.StopAsync();
            await stopping.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            host.Dispose();
            if (stopping.IsFaulted) failed = stopping;
        }

        if (failed.Exception?.InnerException?.Message is not { } reason) return;
        var log = logs.CreateLogger("host");
        if (!hadFailed)
        {
            HostLog.UncleanStop(log, reason);
            return;
        }

        HostLog.ComponentFailed(log, reason);
        await failed;
    }
}
