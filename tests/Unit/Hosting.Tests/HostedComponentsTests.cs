using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;
using MiniKube.Machinery.Hosting;

namespace MiniKube.Hosting.Tests;

public sealed class HostedComponentsTests
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);
    private readonly HostApplicationBuilder _builder = Host.CreateEmptyApplicationBuilder(settings: null);
    private readonly ConcurrentQueue<string> _stopped = new();

    [Fact]
    public async Task Components_stop_in_the_reverse_order_of_their_registration()
    {
        Task[] started = [Add("store"), Add("API server"), Add("scheduler")];
        using var host = Build();
        await host.StartAsync();
        await Task.WhenAll(started).WaitAsync(Patience);

        await host.StopAsync().WaitAsync(Patience);

        Assert.Equal(["scheduler", "API server", "store"], _stopped);
    }

    [Fact]
    public async Task A_component_that_fails_stops_the_others_and_the_host_throws_the_reason()
    {
        var started = Add("store");
        _builder.Services.AddComponent(async (_, _) =>
        {
            await started;
            throw new IOException("the port is in use");
        });

        var failure = await Assert.ThrowsAsync<IOException>(() => Build().RunAsync().WaitAsync(Patience));

        Assert.Equal("the port is in use", failure.Message);
        Assert.Equal(["store"], _stopped);
    }

    [Fact]
    public async Task A_failure_while_the_host_is_still_starting_is_not_lost()
    {
        var failing = new TaskCompletionSource();
        _builder.Services.AddComponent((_, _) =>
        {
            failing.SetResult();
            throw new IOException("no such file");
        });
        _builder.Services.AddSingleton<IHostedService>(new SlowStart(failing.Task));

        await Assert.ThrowsAsync<IOException>(() => Build().RunAsync().WaitAsync(Patience));
    }

    [Fact]
    public async Task A_process_whose_component_has_done_its_work_exits_with_0()
    {
        _builder.Services.AddComponent((_, _) => Task.CompletedTask);

        Assert.Equal(0, await _builder.RunAsProcessAsync("mk-proxy", NullLoggerFactory.Instance).WaitAsync(Patience));
    }

    [Fact]
    public void The_host_does_not_limit_the_time_for_shutting_down()
    {
        _ = Add("API server");
        using var host = Build();

        Assert.Equal(Timeout.InfiniteTimeSpan, host.Services.GetRequiredService<IOptions<HostOptions>>().Value.ShutdownTimeout);
    }

    private IHost Build()
    {
        _builder.Services.LeaveSignalsToProcess();
        return _builder.Build();
    }

    /// <returns>Completes when the component runs.</returns>
    private Task Add(string name)
    {
        var started = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _builder.Services.AddComponent(async (_, stop) =>
        {
            started.SetResult();
            await Task.Delay(Timeout.InfiniteTimeSpan, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await Task.Yield();
            _stopped.Enqueue(name);
            stop.ThrowIfCancellationRequested();
        });
        return started.Task;
    }

    private sealed class SlowStart(Task after) : IHostedService
    {
        public async Task StartAsync(CancellationToken cancellationToken)
        {
            await after;
            await Task.Delay(50, cancellationToken);
        }

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
