using System.Collections.Concurrent;
using Microsoft.Extensions.Time.Testing;
using MiniKube.ControllerManager.Tests.World;
using MiniKube.ControlPlane.ControllerManager.Controllers.GarbageCollection;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Informers;
using MiniKube.Machinery.Controllers;
using MiniKube.Machinery.Hosting.Metrics;

namespace MiniKube.ControllerManager.Tests.Protections.GarbageCollection;

/// <summary>Only the garbage collector's worker for an aggregated group waits for that group's server.</summary>
public sealed partial class GroupWorkerTests
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(5);
    private readonly InMemoryApi _api = new();
    private readonly ConcurrentQueue<string> _logged = new();
    private FakeTimeProvider _time = new(DateTimeOffset.UtcNow);

    [Fact]
    public async Task A_dependent_with_owners_in_two_groups_does_not_stop_the_healthy_one()
    {
        using var server = new Groups(_api);
        await CreateAsync("both", Owner("a", "gone"), Owner("b", "hanging"));
        await RunAsync(server, async () =>
        {
            await server.Hangs.Task.WaitAsync(Patience);
            await CreateAsync("healthy", Owner("a", "gone-too"));
            await _api.UntilAsync(() => _api.All("configmaps").Count == 1, "the dependent of the healthy group is collected");
        });
    }

    [Fact]
    public async Task An_object_whose_owner_is_in_a_hanging_group_does_not_stop_its_own()
    {
        using var server = new Groups(_api, new Thing("a", "stuck", [Owner("b", "hanging")]));
        await RunAsync(server, async () =>
        {
            await server.Hangs.Task.WaitAsync(Patience);
            await CreateAsync("healthy", Owner("a", "gone"));
            await _api.UntilAsync(() => _api.All("configmaps").Count == 0, "the dependent of the healthy group is collected");
        });
    }

    [Fact]
    public async Task A_shared_worker_hands_over_a_key_that_has_become_that_of_an_aggregated_object()
    {
        // The unknown owner is queued for the shared workers before the server lists an object with its uid.
        using var server = new Groups(_api, new Thing("b", "hanging", [Owner("b", "gone")]));
        await CreateAsync("first", Owner("b", "hanging"));
        await RunAsync(server, async () =>
        {
            await server.Hangs.Task.WaitAsync(Patience);
            await CreateAsync("last", new OwnerReference { ApiVersion = "v1", Kind = "ConfigMap", Name = "gone", Uid = "stored" });
            await _api.UntilAsync(() => _api.All("configmaps").Count == 1, "the dependent of a stored owner is collected");
            Assert.Equal(1, server.Hanging);
        });
    }

    [Fact]
    public async Task An_object_is_collected_if_its_owners_in_all_groups_are_gone()
    {
        using var server = new Groups(_api, new Thing("a", "dependent", [Owner("b", "x"), Owner("a", "y"), Owner("b", "z")]));
        await RunAsync(server, () => server.WrittenAsync("DELETE dependent"));
    }

    [Fact]
    public async Task An_owner_is_released_after_its_dependents_in_all_groups_are_orphaned()
    {
        using var server = new Groups(_api, new Thing("a", "owner", [], IsOrphaning: true),
            new Thing("a", "x", [Owner("a", "owner")]), new Thing("b", "y", [Owner("a", "owner")]));
        await RunAsync(server, () => server.WrittenAsync("PATCH owner"));
        Assert.Equal(["PATCH x", "PATCH y"], server.Writes.TakeWhile(w => w != "PATCH owner").Distinct().Order(StringComparer.Ordinal));
    }

    [Fact]
    public async Task A_dependent_with_owners_in_two_groups_is_decided_by_one_worker()
    {
        using var server = new Groups(_api);
        await CreateAsync("first", Owner("b", "hanging"));
        await RunAsync(server, async () =>
        {
            await server.Hangs.Task.WaitAsync(Patience);
            await CreateAsync("both", Owner("a", "gone"), Owner("b", "gone-too"));
            await Groups.UntilAsync(() => _api.All("configmaps").Count == 1);
        });
    }

    [Fact]
    public async Task A_namespace_that_fills_the_queue_of_a_group_neither_delays_others_nor_fills_the_log()
    {
        using var server = new Groups(_api);
        await CreateAsync("first", Owner("b", "hanging"));
        await RunAsync(server, async () =>
        {
            await server.Hangs.Task.WaitAsync(Patience);
            for (var i = 0; i < 101; i++)
                await CreateAsync($"many-{i}", [.. Enumerable.Range(i * 100, 100).Select(n => Owner("b", $"{n}"))]);
            await CreateAsync("last", new OwnerReference { ApiVersion = "v1", Kind = "ConfigMap", Name = "gone", Uid = "stored" });
            await _api.UntilAsync(() => _api.All("configmaps").Count == 102, "the dependent of a stored owner is collected");
            Assert.DoesNotContain(_logged, line => line.Contains("must wait for the worker", StringComparison.Ordinal));

            await CreateInAsync("other", "dependent", Owner("b", "gone"));
            await CreateInAsync("other", "last", new OwnerReference { ApiVersion = "v1", Kind = "ConfigMap", Name = "x", Uid = "x" });
            await _api.UntilAsync(() => _api.All("configmaps").Count == 103, "the key of the other namespace is handed over");
            server.Recovers.SetResult();
            await Groups.UntilAsync(() => _api.Writes.Any(w => w.Contains("/other/configmaps/dependent", StringComparison.Ordinal)));
        });
    }

    [Fact]
    public async Task A_dependent_is_orphaned_if_it_is_reported_after_the_others_of_its_group_were()
    {
        using var server = new Groups(_api, new Thing("a", "owner", [], IsOrphaning: true),
            new Thing("a", "x", [Owner("a", "owner")]), new Thing("b", "hanging", [Owner("a", "owner")]));
        await RunAsync(server, async () =>
        {
            await server.Hangs.Task.WaitAsync(Patience);
            await server.ReportAsync(new Thing("a", "late", [Owner("a", "owner")]));
            server.Recovers.SetResult();
            await AdvanceUntilAsync(() => server.Writes.Contains("PATCH owner"));
        });
        Assert.Contains("PATCH late", server.Writes.TakeWhile(w => w != "PATCH owner"));
    }

    [Fact]
    public async Task An_object_with_long_names_is_refused_even_if_only_a_read_shows_them()
    {
        OwnerReference huge = new() { ApiVersion = "v1", Kind = "ConfigMap", Name = "gone", Uid = new string('u', 1000) };
        using var server = new Groups(_api, new Thing("a", "liar", [Owner("a", "gone")]) { OwnersWhenRead = [huge] });
        await RunAsync(server, () => Groups.UntilAsync(
            () => !server.Writes.IsEmpty || _logged.Any(line => line.Contains("liar", StringComparison.Ordinal))));
        Assert.Empty(server.Writes);
    }

    [Fact]
    public async Task The_owners_of_an_object_are_not_requested_if_a_read_shows_too_many()
    {
        OwnerReference[] many = [.. Enumerable.Range(0, 200).Select(i => Owner("a", $"many-{i}"))];
        using var server = new Groups(_api, new Thing("a", "grown", [Owner("a", "gone")]) { OwnersWhenRead = many });
        await RunAsync(server, async () =>
        {
            await Groups.UntilAsync(() => server.Requests.Any(r => r.EndsWith("/grown", StringComparison.Ordinal)));
            await server.ReportAsync(new Thing("a", "later", []));
        });
        Assert.DoesNotContain(server.Requests, r => r.Contains("many", StringComparison.Ordinal));
    }

    [Fact]
    public async Task The_keys_of_former_owners_do_not_pause_the_monitor()
    {
        using var server = new Groups(_api, new Thing("a", "hanging", [Owner("a", "gone")]));
        // Together, they have more owners than the queue of a group can hold.
        var updates = Enumerable.Range(0, 4001)
            .Select(i => new Thing("a", "changing", [.. Enumerable.Range(i * 50, 50).Select(n => Owner("a", $"{n}"))]));
        // Serialize the events in advance, or the watch could time out. The last object is logged because its owner's name is too long.
        var events = Groups.Events("MODIFIED", [.. updates, new Thing("a", "last", [Owner("a", new string('x', 2000))])]);
        bool IsLogged(string text) => _logged.Any(line => line.Contains(text, StringComparison.Ordinal));
        await RunAsync(server, async () =>
        {
            await server.Hangs.Task.WaitAsync(Patience);
            server.SendSerialized(events);
            await Groups.UntilAsync(() => IsLogged("default/last") || IsLogged("Not watching"));
        });
        Assert.False(IsLogged("Not watching"));
    }

    private static OwnerReference Owner(string group, string name) =>
        new() { ApiVersion = $"{group}.io/v1", Kind = "Thing", Name = name, Uid = name };

    private Task CreateAsync(string name, params OwnerReference[] owners) => CreateInAsync("default", name, owners);

    private async Task CreateInAsync(string ns, string name, params OwnerReference[] owners)
    {
        await using var client = _api.Client("test");
        await client.Resource<ConfigMap>().CreateAsync(
            new ConfigMap { Metadata = new ObjectMeta { Namespace = ns, Name = name, OwnerReferences = owners } }, default);
    }

    private async Task RunAsync(Groups server, Func<Task> test)
    {
        using var logs = new ListLog(_logged);
        await using var client = _api.Client("informers");
        await using var context = new ControllerContext(new InformerFactory(client, logs, _time), name => InMemoryApi.Client(name, server),
            new MetricRegistry(), _time, logs);
        using var stop = new CancellationTokenSource();
        var running = context.RunAsync([new ControllerEntry("test", Composed.Collector)], stop.Token);
        try
        {
            await test();
        }
        finally
        {
            server.Recovers.TrySetResult();
            await stop.CancelAsync();
            await running;
        }
    }
}
