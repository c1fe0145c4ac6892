using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using static MiniKube.Kubelet.Tests.Samples;

namespace MiniKube.Kubelet.Tests.Status;

public sealed class StatusManagerTests
{
    [Fact]
    public async Task A_status_that_meets_a_conflict_is_written_again()
    {
        await using var api = await EmptyApi.StartAsync(409);
        await using var client = api.Client();
        using var stop = new CancellationTokenSource();
        var statuses = new StatusManager(client, StatusTurns.Order(TimeProvider.System), TimeProvider.System, NullLogger.Instance);
        statuses.Publish(Pod(), new PodStatus { Phase = "Running" }, deletable: false);
        var run = statuses.RunAsync(stop.Token);
        for (var wait = 0; wait < 2000 && api.Asked < 2; wait++) await Task.Delay(10);
        await stop.CancelAsync();
        await run;
        Assert.Equal(2, api.Asked);
    }

    [Fact]
    public async Task A_namespace_whose_writes_hang_does_not_delay_the_others()
    {
        var api = new InMemoryApi();
        using var webhook = new HangingWebhook(api, "slow");
        await using var client = InMemoryApi.Client("kubelet", webhook);
        using var stop = new CancellationTokenSource();
        var statuses = new StatusManager(client, StatusTurns.Order(TimeProvider.System), TimeProvider.System, NullLogger.Instance);
        var (pod, running) = (await client.Resource<Pod>().CreateAsync(Pod(), default), new PodStatus { Phase = "Running" });
        for (var i = 0; i < 20; i++)
            statuses.Publish(pod with { Metadata = pod.Metadata! with { Namespace = "slow", Uid = $"{i}" } }, running, deletable: false);
        var run = statuses.RunAsync(stop.Token);
        await webhook.Called;

        statuses.Publish(pod, running, deletable: false);

        await api.UntilAsync(() => (string?)api.All("pods")[0]["status"]?["phase"] == "Running", "the status");
        await stop.CancelAsync();
        await run;
    }

    [Fact]
    public async Task A_status_that_keeps_changing_is_written_once_a_second()
    {
        using var api = new InMemoryApi();
        await using var client = api.Client("kubelet");
        using var stop = new CancellationTokenSource();
        var time = new FakeTimeProvider();
        var statuses = new StatusManager(client, StatusTurns.Order(time), time, NullLogger.Instance);
        var pod = await client.Resource<Pod>().CreateAsync(Pod(), default);
        var other = await client.Resource<Pod>().CreateAsync(pod with { Metadata = new() { Namespace = "b", Name = "b" } }, default);
        var run = statuses.RunAsync(stop.Token);
        for (var i = 0; i < 20; i++) await WriteAsync(pod, $"{i}");

        statuses.Publish(pod, new PodStatus { Message = "last" }, deletable: false);
        for (var i = 0; i < 10; i++) await WriteAsync(other, $"other {i}");

        Assert.False(IsStored("last"));
        var written = api.UntilAsync(() => IsStored("last"), "the last status");
        for (; !written.IsCompleted; await Task.Yield()) time.Advance(TimeSpan.FromSeconds(1));
        await written;
        await stop.CancelAsync();
        await run;

        bool IsStored(string message) => api.All("pods").Any(p => (string?)p["status"]?["message"] == message);

        Task WriteAsync(Pod about, string message)
        {
            statuses.Publish(about, new PodStatus { Message = message }, deletable: false);
            return api.UntilAsync(() => IsStored(message), "the status");
        }
    }

    [Fact]
    public async Task The_final_status_of_a_removed_pod_is_not_sent()
    {
        await using var api = await EmptyApi.StartAsync(409);
        await using var client = api.Client();
        await using var world = new WorkerWorld();
        using var stop = new CancellationTokenSource(TimeSpan.FromMinutes(2));
        var published = new List<(string? Phase, bool IsPending)>();
        StatusManager statuses = null!;
        statuses = new(client, StatusTurns.Order(world.Time), world.Time, NullLogger.Instance,
            (_, status) => published.Add((status.Phase, !statuses.IsAllWritten)));
        await using var worker = new PodWorker(world.Services() with { Status = statuses }, new PodTarget(Pod(), Removed: true));

        await worker.RunAsync(stop.Token);

        Assert.Equal(("Failed", false), Assert.Single(published));
    }
}
