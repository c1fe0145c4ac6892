using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging.Abstractions;
using MiniKube.Machinery.Client.Rest;

namespace MiniKube.Kubelet.Tests;

public sealed class ObjectWatchesTests
{
    [Fact]
    public async Task A_large_object_waits_until_its_namespace_has_room()
    {
        await using var app = await ServeAsync(Task.FromResult(""));
        await using var client = KubeClient.FromConfig(new ClientConfig { Server = new Uri(app.Urls.First()) });
        await using var watches = new ObjectWatches<ConfigMap>(client, "map", () => true, new TestTime(), NullLogger.Instance, _ => { })
        {
            MaxNamespaceBytes = 100_000,
        };
        Task<ConfigMap?> GetAsync(string ns, string name) =>
            watches.GetAsync(new Pod { Metadata = new() { Namespace = ns, Uid = name } }, name, default).WaitAsync(TimeSpan.FromMinutes(1));

        Assert.NotNull(await GetAsync("shop", "a"));
        Assert.True((await Assert.ThrowsAsync<ObjectUnavailableException>(() => GetAsync("shop", "b"))).IsOverLimit);
        Assert.NotNull(await GetAsync("other", "c"));
        await Assert.ThrowsAsync<ObjectUnavailableException>(() => GetAsync("third", "d"));
        watches.ForgetPod("a");
        Assert.NotNull(await GetAsync("shop", "b"));
    }

    [Fact]
    public async Task Pods_are_notified_when_a_refused_object_is_deleted()
    {
        var events = new TaskCompletionSource<string>(TaskCreationOptions.RunContinuationsAsynchronously);
        var notified = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await using var app = await ServeAsync(events.Task);
        await using var client = KubeClient.FromConfig(new ClientConfig { Server = new Uri(app.Urls.First()) });
        await using var watches = new ObjectWatches<ConfigMap>(client, "map", () => true, new TestTime(), NullLogger.Instance,
            _ => notified.TrySetResult())
        {
            MaxNamespaceBytes = 0,
        };
        await Assert.ThrowsAsync<ObjectUnavailableException>(() => watches.GetAsync(Samples.Pod(), "m", default));

        events.SetResult("""{ "type": "DELETED", "object": { "metadata": { "name": "m", "resourceVersion": "2" } } }""" + "\n");

        await notified.Task.WaitAsync(TimeSpan.FromSeconds(20));
        Assert.Null(await watches.GetAsync(Samples.Pod(), "m", default));
    }

    [Fact]
    public async Task Objects_beyond_the_watches_are_read_again_for_a_new_pod_or_when_they_are_old()
    {
        var time = new TestTime();
        await using var app = await ServeAsync(Task.FromResult(""));
        await using var client = KubeClient.FromConfig(new ClientConfig { Server = new Uri(app.Urls.First()) });
        await using var watches = new ObjectWatches<ConfigMap>(client, "map", () => true, time, NullLogger.Instance, _ => { });
        Task<ConfigMap?> GetAsync(string name, string uid = "u") =>
            watches.GetAsync(new Pod { Metadata = new() { Namespace = "a", Uid = uid } }, name, default).WaitAsync(TimeSpan.FromMinutes(1));
        for (var i = 0; i < 900; i++) await GetAsync($"m{i}");

        var first = await GetAsync("last");
        Assert.Same(first, await GetAsync("last"));
        var second = await GetAsync("last", "new");
        Assert.NotSame(first, second);
        time.Advance(60);
        Assert.NotSame(second, await GetAsync("last"));
    }

    [Fact]
    public async Task Each_namespace_has_some_memory_regardless_of_the_others()
    {
        await using var app = await ServeAsync(Task.FromResult(""));
        await using var client = KubeClient.FromConfig(new ClientConfig { Server = new Uri(app.Urls.First()) });
        await using var watches = new ObjectWatches<ConfigMap>(client, "map", () => true, new TestTime(), NullLogger.Instance, _ => { })
        {
            MaxNamespaceBytes = 2_000_000,
        };
        foreach (var pod in "abcdefgh".Select(ns => new Pod { Metadata = new() { Namespace = $"{ns}", Uid = "u" } }))
        {
            Assert.NotNull(await watches.GetAsync(pod, "first", default));
            await Assert.ThrowsAsync<ObjectUnavailableException>(async () =>
            {
                for (var i = 0; i < 40; i++) await watches.GetAsync(pod, $"m{i}", default);
            });
        }
    }

    private static async Task<WebApplication> ServeAsync(Task<string> events)
    {
        var list = $$"""
            { "metadata": { "resourceVersion": "1" },
              "items": [{ "metadata": { "name": "m" }, "data": { "k": "{{new string('x', 60_000)}}" } }] }
            """;
        var builder = WebApplication.CreateSlimBuilder();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        var app = builder.Build();
        app.Run(async http => await http.Response.WriteAsync(http.Request.Query.ContainsKey("watch") ? await events : list));
        await app.StartAsync();
        return app;
    }
}
