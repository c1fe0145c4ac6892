using MiniKube.Machinery.Api.Errors;
using MiniKube.Testing.Host.Journal;
using MiniKube.Testing.Host.Observation;
using MiniKube.Testing.Protocol;

namespace MiniKube.Testing.Tests.Exploring;

/// <summary>The writes are added after the wait is created and before it runs, so no result depends on timing.</summary>
public sealed class RestTests
{
    private static readonly JournalEntry Write = new("ann", "", "update", "configmaps", "", "default", "a") { Code = 200, Changed = true };
    private static readonly RestRequest Impatient = new() { QuietSeconds = 0.05, MaxWrites = 2 };

    private readonly RequestJournal _journal = new(TimeProvider.System);

    [Fact]
    public async Task Heartbeats_ignored_objects_and_writes_that_change_nothing_do_not_count()
    {
        var result = await WaitAsync(Impatient with { Ignore = ["secrets/cache-*"] },
            Write with { Resource = "leases.coordination.k8s.io" },
            Write with { Resource = "secrets", Name = "cache-1" }, Write with { Changed = false },
            Write with { Changed = false, Code = 409, Reason = "AlreadyExists" }, Write with { Changed = false, Code = 404 });

        Assert.Equal(new RestResult(true, 0), result);
    }

    [Theory]
    [InlineData(200, null, "ann: update configmaps default/a (2 times)")]
    [InlineData(409, "Conflict", "ann: update configmaps default/a, refused with 409 Conflict (2 times)")]
    public async Task Changes_and_retries_are_named(int code, string? reason, string line)
    {
        var result = await WaitAsync(Impatient, Write with { Code = code, Reason = reason, Changed = reason is null });

        Assert.Equal((false, $"these writes go on:\n  {line}"), (result.AtRest, result.Message));
        Assert.Equal(("ann", "update", 2), result.Writes!.Select(write => (write.User, write.Verb, write.Times ?? 0)).Single());
    }

    [Fact]
    public async Task There_is_no_rest_before_the_watcher_watches_or_while_a_request_is_in_flight()
    {
        var request = new RestRequest { QuietSeconds = 0.02, TimeoutSeconds = 0.2, Watcher = "ann" };
        Assert.Equal("ann has no watch that stays open", (await WaitAsync(request)).Message);

        _journal.ChangeReads("ann", "pods", reads => reads with { Watches = 1, OpenWatches = 1 });
        _journal.CountInFlight(1);
        Assert.Equal("a request is still in flight", (await WaitAsync(request)).Message);

        _journal.CountInFlight(-1);
        Assert.True((await WaitAsync(request)).AtRest);
    }

    [Fact]
    public void Periods_that_make_no_sense_are_refused()
    {
        Assert.Throws<StatusException>(() => new RestWait(_journal, new() { QuietSeconds = 0 }));
        Assert.Throws<StatusException>(() => new RestWait(_journal, new() { QuietSeconds = 2, TimeoutSeconds = 1 }));
        Assert.Throws<StatusException>(() => new RestWait(_journal, new() { Ignore = ["pods:"] }));
    }

    /// <summary>Each write is made twice.</summary>
    private Task<RestResult> WaitAsync(RestRequest request, params JournalEntry[] writes)
    {
        var wait = new RestWait(_journal, request);
        foreach (var write in writes.Concat(writes)) _journal.Add(write);
        return wait.RunAsync(default);
    }
}
