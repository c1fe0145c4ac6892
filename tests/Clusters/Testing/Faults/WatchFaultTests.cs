using k8s;
using Microsoft.Extensions.Logging.Abstractions;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Informers;
using MiniKube.Machinery.Client.Rest;

namespace MiniKube.Testing.Tests.Faults;

public sealed class WatchFaultTests(BareCluster shared) : FaultTest(shared)
{
    private const string StreamingList = "sendInitialEvents=true&resourceVersionMatch=NotOlderThan&allowWatchBookmarks=true";

    public static TheoryData<WatchForm> Forms => [.. Enum.GetValues<WatchForm>()];

    [Theory]
    [MemberData(nameof(Forms))]
    public async Task An_open_watch_lags_and_then_expires(WatchForm form)
    {
        using var watch = await Victim.WatchAsync(form: form);
        await Victim.AddAsync("before");
        await using (var lag = await Victim.InjectAsync(Fault.LagWatches()))
        {
            await Victim.AddAsync("a");
            await Victim.RemoveAsync("a");
            await watch.ExpectAsync("ADDED before");
            await WithholdsAsync(lag, 2);
            Assert.False(watch.HasEvents);
        }

        await watch.ExpectAsync("ADDED a", "DELETED a");
        await using var expiry = await Victim.InjectAsync(Fault.ExpireWatches().On("cm"));
        await Victim.AddAsync("b");
        await Victim.RemoveAsync("b");
        Assert.Equal(1, (await expiry.ReleaseAsync()).Fired);
        await watch.ExpectAsync("ERROR 410", "end");
    }

    [Fact]
    public async Task Other_clients_and_other_resources_do_not_lag()
    {
        using var other = await Victim.CreateAsync(Cluster);
        await using var lag = await Victim.InjectAsync(Fault.LagWatches().On("configmaps"));
        using var theirs = await OpenWatch.StartAsync(other, $"{Victim.Path}?watch=true");
        using var secrets = await OpenWatch.StartAsync(Victim, $"/api/v1/namespaces/{Victim.Name}/secrets?watch=true");
        using var lagging = await Victim.WatchAsync();
        await Victim.AddAsync("a");
        await Victim.SendAsync("POST", $"/api/v1/namespaces/{Victim.Name}/secrets", Victim.Body("s"));
        await theirs.ExpectAsync("ADDED a");
        await secrets.ExpectAsync("ADDED s");
        await WithholdsAsync(lag, 1);
    }

    [Fact]
    public async Task A_delay_ends_by_itself_and_applies_to_a_resumed_watch()
    {
        var version = await Victim.VersionAsync();
        await using var lag = await Victim.InjectAsync(Fault.LagWatches(TimeSpan.FromMilliseconds(200)));
        await Victim.AddAsync("a");
        using var watch = await OpenWatch.StartAsync(Victim, $"{Victim.Path}?watch=true&resourceVersion={version}");
        await Victim.AddAsync("b");
        await watch.ExpectAsync("ADDED a", "ADDED b");
        Assert.Equal(1, (await lag.GetStatusAsync()).Fired);
    }

    [Fact]
    public async Task Events_keep_their_order_behind_the_object_that_lags()
    {
        using var watch = await Victim.WatchAsync();
        await using var lag = await Victim.InjectAsync(Fault.LagWatches().On("configmaps", "b*", Victim.Name));
        foreach (var name in (string[])["a", "b1", "c"]) await Victim.AddAsync(name);
        await watch.ExpectAsync("ADDED a");
        await WithholdsAsync(lag, 2);
        await lag.ReleaseAsync();
        await watch.ExpectAsync("ADDED b1", "ADDED c");
    }

    [Fact]
    public async Task A_lag_at_a_write_hides_that_write()
    {
        using var watch = await Victim.WatchAsync();
        await using var lag = await Victim.InjectAsync(Fault.LagWatches().AtWrite(2));
        await Victim.WriteAsync("a");
        Assert.True((await lag.GetStatusAsync()).IsWaiting);
        await Victim.WriteAsync("b");
        await lag.WaitUntilFiredAsync();
        await watch.ExpectAsync("ADDED a");
        Assert.Equal((1, false), ((await lag.GetStatusAsync()).Withheld, watch.HasEvents));
    }

    [Fact]
    public async Task A_watch_cannot_resume_across_an_expiry_that_has_ended()
    {
        var version = await Victim.VersionAsync();
        await using (await Victim.InjectAsync(Fault.ExpireWatches())) await Victim.AddAsync("a");
        using var resumed = await OpenWatch.StartAsync(Victim, $"{Victim.Path}?watch=true&resourceVersion={version}");
        await resumed.ExpectAsync("ERROR 410", "end");
        using var fresh = await Victim.WatchAsync();
        await Victim.AddAsync("b");
        await fresh.ExpectAsync("ADDED b");
    }

    [Fact]
    public async Task A_silent_watch_outlasts_its_timeout_and_the_next_one_works()
    {
        await using var silence = await Victim.InjectAsync(Fault.SilenceWatches().Times(1));
        await Victim.AddAsync("a");
        using var silent = await OpenWatch.StartAsync(Victim, $"{Victim.Path}?watch=true&timeoutSeconds=1&{StreamingList}");
        using var next = await OpenWatch.StartAsync(Victim, $"{Victim.Path}?watch=true&timeoutSeconds=2");
        await next.ExpectAsync("ADDED a", "end");
        Assert.False(silent.HasEvents);
        await silence.ReleaseAsync();
        await silent.ExpectAsync("end");
    }

    [Fact]
    public async Task A_fault_with_a_duration_releases_itself()
    {
        using var watch = await Victim.WatchAsync(form: WatchForm.WebSocket);
        await Victim.AddAsync("a");
        await watch.ExpectAsync("ADDED a");
        await using var silence = await Victim.InjectAsync(Fault.SilenceWatches().Lasting(TimeSpan.FromMilliseconds(50)));
        await watch.ExpectAsync("end");
        Assert.True((await silence.GetStatusAsync()).IsReleased);
    }

    [Fact]
    public async Task A_rewind_serves_the_older_state_to_caches_only()
    {
        var old = (await Victim.AddAsync("old")).Metadata.ResourceVersion;
        await using (await Victim.InjectAsync(Fault.ExpireWatches())) await Victim.RemoveAsync("old"); // must not hinder the rewind
        var now = (await Victim.AddAsync("new")).Metadata.ResourceVersion;
        using var open = await Victim.WatchAsync();
        await using var rewind = await Victim.InjectAsync(Fault.RewindWatches(old).On("configmaps"));
        await open.ExpectAsync("ERROR 410", "end");
        Assert.Equal("old", await Victim.ListAsync());
        Assert.Equal(("new", "old", "old"), (await Victim.ListAsync(), await Victim.ListAsync("0"), await Victim.ListAsync(now)));
        Assert.Equal(404, await Victim.SendAsync("GET", $"{Victim.Path}/old"));

        using var resumed = await OpenWatch.StartAsync(Victim, $"{Victim.Path}?watch=true&resourceVersion={old}");
        using var streamed =
            await OpenWatch.StartAsync(Victim, $"{Victim.Path}?watch=true&resourceVersion={now}&{StreamingList}", WatchForm.Protobuf);
        await streamed.ExpectAsync("ADDED old", "BOOKMARK");
        await WithholdsAsync(rewind, 4);
        await rewind.ReleaseAsync();
        await resumed.ExpectAsync("DELETED old", "ADDED new");
        await streamed.ExpectAsync("DELETED old", "ADDED new");
        Assert.Equal("new", await Victim.ListAsync("0"));
    }

    [Fact]
    public async Task An_informer_goes_back_and_catches_up()
    {
        await Victim.AddAsync("old");
        await using var rewind = await Victim.InjectAsync(Fault.RewindWatches().AtWrite(1));
        await Victim.RemoveAsync("old");
        Assert.Equal("", await Victim.StoredAsync());
        await using var client = KubeClient.FromKubeConfig(Victim.User.KubeconfigPath);
        var informers = new InformerFactory(client, NullLoggerFactory.Instance, TimeProvider.System);
        var informer = informers.For<ConfigMap>(Victim.Name);
        using var stop = new CancellationTokenSource(Victim.Patience);
        var running = informers.RunAsync(stop.Token);
        await informers.WaitForSyncAsync(stop.Token);
        Assert.Null(informer.Lister.Get(Victim.Name, "old"));

        await Victim.WriteAsync("new");
        await Victim.UntilAsync(() => Task.FromResult(informer.Lister.Get(Victim.Name, "old") is not null));
        await rewind.ReleaseAsync();
        await Victim.UntilAsync(() => Task.FromResult(informer.Lister.Get(Victim.Name, "new") is not null));
        Assert.Null(informer.Lister.Get(Victim.Name, "old"));
        await stop.CancelAsync();
        await running.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
    }

    [Fact]
    public async Task Custom_resources_go_back_too()
    {
        await Cluster.ApplyAsync("""
            apiVersion: apiextensions.k8s.io/v1
            kind: CustomResourceDefinition
            metadata: {name: gears.faults.test}
            spec:
              group: faults.test
              scope: Namespaced
              names: {plural: gears, kind: Gear, shortNames: [gr]}
              versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object}}}]
            """);
        var created = await Cluster.ApplyAsync("{apiVersion: faults.test/v1, kind: Gear, metadata: {name: g}}", Victim.Name);
        await Victim.Client.CustomObjects.DeleteNamespacedCustomObjectAsync("faults.test", "v1", Victim.Name, "gears", "g");
        await using var rewind = await Victim.InjectAsync(Fault.RewindWatches($"{created[0]["metadata"]!["resourceVersion"]}").On("gr"));
        using var watch = await OpenWatch.StartAsync(Victim, $"/apis/faults.test/v1/gears?watch=true&{StreamingList}", WatchForm.Metadata);
        await watch.ExpectAsync("ADDED g", "BOOKMARK");
        await WithholdsAsync(rewind, 1);
        await rewind.ReleaseAsync();
        await watch.ExpectAsync("DELETED g");
    }

    private static Task WithholdsAsync(InjectedFault fault, int events) =>
        Victim.UntilAsync(async () => (await fault.GetStatusAsync()).Withheld == events);
}
