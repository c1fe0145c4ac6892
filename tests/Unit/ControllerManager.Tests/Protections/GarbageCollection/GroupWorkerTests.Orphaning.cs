using Microsoft.Extensions.Time.Testing;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Controllers.Ownership;

namespace MiniKube.ControllerManager.Tests.Protections.GarbageCollection;

public sealed partial class GroupWorkerTests
{
    [Theory]
    [InlineData(Outage.RequestsFail)]
    [InlineData(Outage.RequestsHang)]
    [InlineData(Outage.NotDiscovered)]
    public async Task A_new_leader_keeps_waiting_only_for_an_owner_with_dependents_in_the_broken_group(Outage outage)
    {
        var dependent = new Thing("b", "dependent", [await CreateOrphaningAsync("owner")]);
        using var first = new Groups(_api, dependent) { Outage = Outage.PatchesFail };
        await RunAsync(first, () => Groups.UntilAsync(() => _logged.Any(line => line.Contains("outage", StringComparison.Ordinal))));

        using var second = new Groups(_api, dependent) { Outage = outage };
        await RunAsync(second, async () =>
        {
            await OrphanUnrelatedOwnersAsync();
            Assert.True(Exists("owner"));
        });

        using var third = new Groups(_api, dependent);
        await RunAsync(third, () => Groups.UntilAsync(() => !Exists("owner")));
        Assert.Contains("PATCH dependent", third.Writes);
    }

    [Theory]
    [InlineData(Outage.RequestsFail)]
    [InlineData(Outage.NotDiscovered)]
    public async Task A_dependent_is_orphaned_if_its_group_recovers_while_the_collector_starts(Outage outage)
    {
        using var server = new Groups(_api, new Thing("b", "dependent", [await CreateOrphaningAsync("owner")])) { Outage = outage };
        var end = _time.GetUtcNow().AddSeconds(10);
        await RunAsync(server, async () =>
        {
            await AdvanceUntilAsync(() => _time.GetUtcNow() > end);
            server.Outage = Outage.None;
            Assert.True(Exists("owner"));
            await AdvanceUntilAsync(() => !Exists("owner"), milliseconds: 50); // slowly, so that the owner's minute does not run out
        });
        Assert.Contains("PATCH dependent", server.Writes);
    }

    [Theory]
    [InlineData(Outage.RequestsFail)]
    [InlineData(Outage.NotDiscovered)]
    public async Task An_owner_waits_a_minute_for_a_group_that_does_not_recover(Outage outage)
    {
        await CreateOrphaningAsync("owner");
        using var server = new Groups(_api) { Outage = outage };
        var earliest = _time.GetUtcNow().AddMinutes(1);
        await RunAsync(server, () => AdvanceUntilAsync(() => !Exists("owner"), milliseconds: 100));
        Assert.InRange(_time.GetUtcNow(), earliest, DateTimeOffset.MaxValue);
    }

    [Theory]
    [InlineData("ConfigMap")]
    [InlineData("configmap")]
    public async Task A_dependent_that_is_first_seen_after_its_owner_was_released_is_orphaned(string kind)
    {
        using var server = new Groups(_api, new Thing("b", "dependent", [await CreateOrphaningAsync("owner") with { Kind = kind }]));
        server.Outage = Outage.RequestsFail;
        await RunAsync(server, async () =>
        {
            await AdvanceUntilAsync(() => !Exists("owner"));
            server.Outage = Outage.None;
            await AdvanceUntilAsync(() => !server.Writes.IsEmpty);
        });
        Assert.Equal(["PATCH dependent"], server.Writes.Distinct());
    }

    [Fact]
    public async Task A_released_owner_that_is_restored_and_deleted_again_does_not_orphan_its_dependents()
    {
        var (owner, dependent) = (new Thing("a", "owner", []), new Thing("a", "dependent", [Owner("a", "owner")]));
        using var server = new Groups(_api, owner with { IsOrphaning = true }) { Outage = Outage.RequestsFail };
        await RunAsync(server, async () =>
        {
            await AdvanceUntilAsync(() => server.Writes.Contains("PATCH owner"));
            server.Clear();
            server.Add(dependent);
            server.Send("MODIFIED", owner);
            server.Send("DELETED", owner);
            server.Send("ADDED", dependent);
            await AdvanceUntilAsync(() => server.Writes.Any(w => w != "PATCH owner"), milliseconds: 50);
        });
        Assert.Equal(["PATCH owner", "DELETE dependent"], server.Writes.Distinct());
    }

    [Fact]
    public async Task A_dependent_is_orphaned_again_if_its_reference_was_put_back()
    {
        var first = new Thing("a", "first", [Owner("a", "owner")]);
        using var server = new Groups(_api, new Thing("a", "owner", [], IsOrphaning: true), first,
            new Thing("b", "hanging", [Owner("a", "owner")]));
        await RunAsync(server, async () =>
        {
            await server.Hangs.Task.WaitAsync(Patience);
            await server.ReportAsync(first with { Version = 2 });
            server.Recovers.SetResult();
            await AdvanceUntilAsync(() => server.Writes.Contains("PATCH owner"), milliseconds: 50);
        });
        Assert.Contains("PATCH first", server.Writes.TakeWhile(w => w != "PATCH owner").SkipWhile(w => w != "PATCH hanging"));
    }

    [Fact]
    public async Task An_owner_waits_for_an_aggregated_dependent_whose_watch_lags()
    {
        using var server = new Groups(_api, new Thing("a", "first", [Owner("a", "gone")]));
        await RunAsync(server, async () =>
        {
            await server.WrittenAsync("DELETE first");
            OwnerReference? owner = null;
            await CreateOrphaningAsync("owner", reference => server.Add(new Thing("a", "dependent", [owner = reference])));
            // Wait for the first search before advancing the clock, so that it cannot time out.
            await Groups.UntilAsync(() => _api.Writes.Any(w => w.Contains("has-dependents", StringComparison.Ordinal)) || !Exists("owner"));
            await OrphanUnrelatedOwnersAsync();
            Assert.True(Exists("owner"));

            await server.ReportAsync(new Thing("a", "dependent", [owner!]));
            await AdvanceUntilAsync(() => !Exists("owner"));
        });
        Assert.Contains("PATCH dependent", server.Writes);
    }

    [Fact]
    public async Task An_owner_waits_for_a_dependent_whose_uid_another_group_has_claimed()
    {
        var owner = await CreateOrphaningAsync("owner");
        using var server = new Groups(_api, new Thing("a", "same", [owner]), new Thing("b", "same", [owner]));
        await RunAsync(server, async () =>
        {
            // Wait for the first search before advancing the clock, so that it cannot time out.
            await Groups.UntilAsync(() => !server.Writes.IsEmpty || !Exists("owner"));
            await AdvanceUntilAsync(() => server.Writes.Count > 1 || !Exists("owner"));
            Assert.True(Exists("owner"));
        });
    }

    [Fact]
    public async Task An_owner_with_many_dependents_takes_turns_with_other_namespaces()
    {
        using var server = new Groups(_api, new Thing("a", "owner", [], IsOrphaning: true),
            new Thing("a", "hanging", [Owner("a", "owner")]), new Thing("a", "second", [Owner("a", "owner")]));
        await RunAsync(server, async () =>
        {
            await server.Hangs.Task.WaitAsync(Patience);
            await CreateInAsync("other", "dependent", Owner("a", "gone"));
            await CreateInAsync("other", "last", new OwnerReference { ApiVersion = "v1", Kind = "ConfigMap", Name = "x", Uid = "x" });
            await Groups.UntilAsync(() => !Exists("last"));
            _time.Advance(TimeSpan.FromSeconds(2));
            server.Recovers.SetResult();
            await AdvanceUntilAsync(() => server.Writes.Contains("PATCH owner"), milliseconds: 50);
        });
        Assert.Equal(["PATCH hanging", "PATCH second"], server.Writes.Take(2));
        Assert.Contains("GET /apis/a.io/v1/namespaces/other/things/gone",
            server.Requests.TakeWhile(r => !r.EndsWith("/second", StringComparison.Ordinal)));
    }

    [Fact]
    public async Task A_failed_search_is_repeated_even_if_orphaning_has_taken_longer_than_the_wait()
    {
        using var server = new Groups(_api, new Thing("a", "hanging", [await CreateOrphaningAsync("owner")]));
        server.Outage = Outage.SearchesFail;
        await RunAsync(server, async () =>
        {
            await Groups.UntilAsync(() => _logged.Any(line => line.Contains("outage", StringComparison.Ordinal)));
            server.Outage = Outage.None;
            _time.Advance(TimeSpan.FromMinutes(2));
            server.Recovers.SetResult();
            await AdvanceUntilAsync(() => !Exists("owner"), milliseconds: 50);
        });
        Assert.True(server.WasSearched);
    }

    [Theory]
    [InlineData(Outage.RequestsFail)]
    [InlineData(Outage.NotDiscovered)]
    public async Task A_long_outage_delays_only_owners_with_dependents_in_the_group(Outage outage)
    {
        // Deletions are in the future of this clock, so no owner's own minute runs out.
        _time = new FakeTimeProvider(DateTimeOffset.UtcNow.AddYears(-1));
        var dependent = new Thing("b", "dependent", [await CreateOrphaningAsync("owner")]);
        using var first = new Groups(_api, dependent) { Outage = Outage.PatchesFail };
        await RunAsync(first, () => Groups.UntilAsync(() => _logged.Any(line => line.Contains("outage", StringComparison.Ordinal))));

        using var second = new Groups(_api, dependent) { Outage = outage };
        await RunAsync(second, async () =>
        {
            await OrphanUnrelatedOwnersAsync();
            Assert.True(Exists("owner"));
        });
    }

    [Fact]
    public async Task A_dependent_is_not_gone_because_its_server_does_not_know_the_path()
    {
        using var server = new Groups(_api, new Thing("b", "dependent", [await CreateOrphaningAsync("owner")]))
        {
            UnknownOnce = "PATCH /apis/b.io/v1/namespaces/default/things/dependent",
        };
        await RunAsync(server, () => AdvanceUntilAsync(() => !Exists("owner"), milliseconds: 50));
        Assert.InRange(server.Requests.Count(r => r == server.UnknownOnce), 2, int.MaxValue);
        Assert.Contains("PATCH dependent", server.Writes);
    }

    [Fact]
    public async Task A_search_is_repeated_if_a_stored_resource_is_not_found()
    {
        await CreateOrphaningAsync("owner");
        using var server = new Groups(_api) { UnknownOnce = "GET /api/v1/namespaces/default/secrets" };
        await RunAsync(server, async () =>
        {
            // Wait for the first search before advancing the clock. After a minute, the search would not be repeated.
            await Groups.UntilAsync(() => server.Requests.Contains(server.UnknownOnce));
            await AdvanceUntilAsync(() => !Exists("owner"), milliseconds: 50);
        });
        Assert.InRange(server.Requests.Count(r => r == server.UnknownOnce), 2, int.MaxValue);
    }

    [Fact]
    public async Task A_search_is_repeated_if_the_resource_of_a_dependent_that_it_has_found_is_not_served()
    {
        const string Secrets = "/api/v1/namespaces/default/secrets";
        await using var client = _api.Client("test");
        var metadata = new ObjectMeta { Namespace = "default", Name = "a", OwnerReferences = [await CreateOrphaningAsync("owner")] };
        await client.Resource<Secret>().CreateAsync(new() { Metadata = metadata }, default);
        using var server = new Groups(_api) { UnknownOnce = $"PATCH {Secrets}/a" };
        await RunAsync(server, () => AdvanceUntilAsync(() => !Exists("owner"), milliseconds: 50));
        Assert.Contains($"GET {Secrets}", server.Requests.SkipWhile(r => r != server.UnknownOnce));
    }

    [Fact]
    public async Task A_search_is_not_repeated_at_once_after_a_404_for_a_dependent()
    {
        const string Things = "/apis/b.io/v1/namespaces/default/things";
        using var server = new Groups(_api, new Thing("b", "dependent", [await CreateOrphaningAsync("owner")]))
        {
            UnknownOnce = $"PATCH {Things}/dependent",
        };
        var earliest = _time.GetUtcNow().AddSeconds(1);
        await RunAsync(server, async () =>
        {
            await Groups.UntilAsync(() => server.Requests.Contains(server.UnknownOnce));
            await AdvanceUntilAsync(() => server.Requests.SkipWhile(r => r != server.UnknownOnce).Contains($"GET {Things}"), 5);
        });
        Assert.InRange(_time.GetUtcNow(), earliest, DateTimeOffset.MaxValue);
    }

    private bool Exists(string name) => _api.All("configmaps").Any(o => (string?)o["metadata"]!["name"] == name);

    /// <summary>The second one is deleted after all earlier owners were checked.</summary>
    private async Task OrphanUnrelatedOwnersAsync()
    {
        foreach (var name in (string[])["unrelated-1", "unrelated-2"])
        {
            await CreateOrphaningAsync(name);
            await AdvanceUntilAsync(() => !Exists(name));
        }
    }

    private async Task<OwnerReference> CreateOrphaningAsync(string name, Action<OwnerReference>? beforeDeletion = null)
    {
        await using var client = _api.Client("test");
        var owner = ControllerReference.To(await client.Resource<ConfigMap>().CreateAsync(
            new ConfigMap { Metadata = new ObjectMeta { Namespace = "default", Name = name, Finalizers = ["orphan"] } }, default));
        beforeDeletion?.Invoke(owner);
        await client.Resource<ConfigMap>().DeleteAsync("default", name, null, default);
        return owner;
    }

    private Task AdvanceUntilAsync(Func<bool> condition, int milliseconds = 500) => Groups.UntilAsync(() =>
    {
        _time.Advance(TimeSpan.FromMilliseconds(milliseconds));
        return condition();
    });
}
