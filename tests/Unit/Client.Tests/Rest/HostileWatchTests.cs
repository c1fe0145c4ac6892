using System.Text;
using System.Text.Json;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Rest;

namespace MiniKube.Client.Tests.Rest;

public sealed class HostileWatchTests
{
    private const string Event = """{"type":"BOOKMARK","object":{"metadata":{"resourceVersion":"1"}}}""" + "\n";

    [Fact]
    public async Task A_watch_that_never_waits_lets_other_tasks_of_its_scheduler_run()
    {
        var tasks = new TaskFactory(new ConcurrentExclusiveSchedulerPair().ExclusiveScheduler);
        var (events, before) = (0, Task.FromResult(0));
        await tasks.StartNew(async () =>
        {
            await foreach (var _ in Read(new StringBuilder().Insert(0, Event, 5000).ToString()))
                if (++events == 1) before = tasks.StartNew(() => events);
        }).Unwrap();
        Assert.Equal(1, await before);
    }

    [Fact]
    public Task An_invalid_escape_is_invalid_JSON() =>
        Assert.ThrowsAsync<JsonException>(() => Read("""{"\ud800":1,"type":"\ud800"}""" + "\n").ToListAsync().AsTask());

    private static IAsyncEnumerable<WatchEvent<Pod>> Read(string text) =>
        WatchReader.ReadAsync(new MemoryStream(Encoding.UTF8.GetBytes(text)), ObjectFormat<Pod>.Typed, _ => { }, default);
}
