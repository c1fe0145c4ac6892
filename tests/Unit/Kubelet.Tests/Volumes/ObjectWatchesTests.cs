using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging.Abstractions;
using MiniKube.Machinery.Client.Rest;

namespace MiniKube.Kubelet.Tests.Volumes;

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

        await notified.Task.WaitAsync(TimeSpan.FromMinutes(2));
        Assert.Null(await watches.GetAsync(Samples.Pod(), "m", default));
    }

    [Fact]
    public async Task A_new_pod_waits_for_a_polled_object_even_after_a_failed_read()
    {
        var version = "1";
        await using var app = await ServeAsync(_ => version);
        await using var client = KubeClient.FromConfig(new ClientConfig { Server = new Uri(app.Urls.First()) });
        await using var watches = new ObjectWatches<ConfigMap>(client, "map", () => true, new TestTime(), NullLogger.Instance, _ => { });
        await UseAllWatchesAsync(watches);

        Assert.Equal("1", await VersionAsync(watches, "polled", "first"));
        version = null;
        Assert.Equal("1", await VersionAsync(watches, "polled", "second"));
        version = "2";
        Assert.Equal("1", await VersionAsync(watches, "polled", "first"));
        Assert.Equal("2", await VersionAsync(watches, "polled", "third"));
    }

    [Fact]
    public async Task A_waiting_pod_gets_a_polled_object_before_the_next_poll()
    {
        var (time, version) = (new TestTime(), (string?)"1");
        await using var app = await ServeAsync(_ => version);
        await using var client = KubeClient.FromConfig(new ClientConfig { Server = new Uri(app.Urls.First()) });
        await using var watches = new ObjectWatches<ConfigMap>(client, "map", () => true, time, NullLogger.Instance, _ => { });
        await UseAllWatchesAsync(watches);

        version = null;
        await Assert.ThrowsAsync<ObjectUnavailableException>(() => VersionAsync(watches, "polled", "pod"));
        version = "";
        Assert.Null(await VersionAsync(watches, "polled", "pod"));
        version = "2";
        time.Advance(5);
        Assert.Equal("2", await VersionAsync(watches, "polled", "pod"));
    }

    [Fact]
    public async Task A_slow_read_of_a_polled_object_is_not_abandoned()
    {
        var time = new TestTime();
        var answer = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var reads = 0;
        await using var app = await StartAsync(async http =>
        {
            var isSlow = http.Request.Query["fieldSelector"] == "metadata.name=slow";
            var version = isSlow ? Interlocked.Increment(ref reads) : 0;
            if (isSlow) await answer.Task;
            if (http.Request.Query.ContainsKey("watch")) return;
            await http.Response.WriteAsync(
                $$"""{ "metadata": {}, "items": [{ "metadata": { "name": "m", "resourceVersion": "{{version}}" } }] }""");
        });
        await using var client = KubeClient.FromConfig(new ClientConfig { Server = new Uri(app.Urls.First()) });
        await using var watches = new ObjectWatches<ConfigMap>(client, "map", () => true, time, NullLogger.Instance, _ => { });
        await UseAllWatchesAsync(watches);

        var first = VersionAsync(watches, "slow", "pod");
        while (Volatile.Read(ref reads) == 0) await Task.Delay(10);
        while (await Task.WhenAny(first, Task.Delay(100)) != first) time.Advance(5);
        await Assert.ThrowsAsync<ObjectUnavailableException>(() => first);
        var second = VersionAsync(watches, "slow", "pod");
        answer.SetResult();

        Assert.Equal("1", await second);
    }

    [Fact]
    public async Task Polling_notifies_only_the_pods_whose_object_has_changed()
    {
        var (time, version) = (new TestTime(), "1");
        var notified = new TaskCompletionSource<IReadOnlyCollection<string>>(TaskCreationOptions.RunContinuationsAsynchronously);
        await using var app = await ServeAsync(query => query["fieldSelector"] == "metadata.name=changing" ? version : "1");
        await using var client = KubeClient.FromConfig(new ClientConfig { Server = new Uri(app.Urls.First()) });
        await using var watches = new ObjectWatches<ConfigMap>(client, "map", () => true, time, NullLogger.Instance,
            pods => notified.TrySetResult(pods));
        await UseAllWatchesAsync(watches);
        await VersionAsync(watches, "constant", "first");
        await VersionAsync(watches, "changing", "second");

        version = "2";
        time.Advance(60);

        Assert.Equal("second", Assert.Single(await notified.Task.WaitAsync(TimeSpan.FromMinutes(2))));
        Assert.Equal("2", await VersionAsync(watches, "changing", "second"));
    }

    [Fact]
    public async Task A_polled_object_is_watched_when_there_is_room()
    {
        var time = new TestTime();
        var watched = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await using var app = await ServeAsync(query =>
        {
            if (query.ContainsKey("watch") && query["fieldSelector"] == "metadata.name=polled") watched.TrySetResult();
            return "1";
        });
        await using var client = KubeClient.FromConfig(new ClientConfig { Server = new Uri(app.Urls.First()) });
        await using var watches = new ObjectWatches<ConfigMap>(client, "map", () => true, time, NullLogger.Instance, _ => { });
        await UseAllWatchesAsync(watches);
        await VersionAsync(watches, "polled", "first");

        watches.ForgetPod("filler");
        time.Advance(60);

        await watched.Task.WaitAsync(TimeSpan.FromMinutes(2));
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

    [Theory]
    [InlineData("db,", 1)]
    [InlineData("=db", 1)]
    [InlineData("x", 254)]
    public async Task An_invalid_name_is_not_found_without_a_request(string part, int count)
    {
        var wasAsked = false;
        await using var app = await ServeAsync(_ =>
        {
            wasAsked = true;
            return "1";
        });
        await using var client = KubeClient.FromConfig(new ClientConfig { Server = new Uri(app.Urls.First()) });
        await using var watches = new ObjectWatches<ConfigMap>(client, "map", () => true, new TestTime(), NullLogger.Instance, _ => { });

        Assert.Null(await VersionAsync(watches, string.Concat(Enumerable.Repeat(part, count)), "pod"));
        Assert.False(wasAsked);
    }

    [Fact]
    public async Task A_new_pod_does_not_get_the_object_of_a_watch_that_is_forbidden()
    {
        var version = "1";
        await using var app = await ServeAsync(query => query.ContainsKey("watch") ? null : version);
        await using var client = KubeClient.FromConfig(new ClientConfig { Server = new Uri(app.Urls.First()) });
        await using var watches = new ObjectWatches<ConfigMap>(client, "map", () => true, new TestTime(), NullLogger.Instance, _ => { });
        Assert.Equal("1", await VersionAsync(watches, "m", "deleted"));

        version = "2";

        using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(1));
        for (var i = 0; await VersionAsync(watches, "m", $"new-{i}") != "2"; i++) await Task.Delay(10, limit.Token);
    }

    private static async Task UseAllWatchesAsync(ObjectWatches<ConfigMap> watches)
    {
        for (var i = 0; i < 450; i++) await VersionAsync(watches, $"m{i}", "filler");
    }

    private static async Task<string?> VersionAsync(ObjectWatches<ConfigMap> watches, string name, string podUid)
    {
        var pod = new Pod { Metadata = new() { Namespace = "a", Uid = podUid } };
        return (await watches.GetAsync(pod, name, default).WaitAsync(TimeSpan.FromMinutes(1)))?.ResourceVersion;
    }

    /// <summary>A request fails if its version is null, and finds nothing if it is empty.</summary>
    private static Task<WebApplication> ServeAsync(Func<IQueryCollection, string?> versionOf) => StartAsync(async http =>
    {
        var version = versionOf(http.Request.Query);
        var item = version == "" ? "" : $$"""{ "metadata": { "name": "m", "resourceVersion": "{{version}}" } }""";
        if (version is null) http.Response.StatusCode = StatusCodes.Status403Forbidden;
        else if (!http.Request.Query.ContainsKey("watch"))
            await http.Response.WriteAsync($$"""{ "metadata": { "resourceVersion": "1" }, "items": [{{item}}] }""");
    });

    private static Task<WebApplication> ServeAsync(Task<string> events)
    {
        var list = $$"""
            { "metadata": { "resourceVersion": "1" },
              "items": [{ "metadata": { "name": "m" }, "data": { "k": "{{new string('x', 60_000)}}" } }] }
            """;
        return StartAsync(async http => await http.Response.WriteAsync(http.Request.Query.ContainsKey("watch") ? await events : list));
    }

    private static async Task<WebApplication> StartAsync(RequestDelegate handler)
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        var app = builder.Build();
        app.Run(handler);
        await app.StartAsync();
        return app;
    }
}
