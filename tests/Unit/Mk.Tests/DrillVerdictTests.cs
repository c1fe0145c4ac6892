using MiniKube.Cli.Mk.Drills.Load;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Histories.Objects;

namespace MiniKube.Mk.Tests;

/// <summary>The judges of a drill find each kind of violation, and accept what is allowed.</summary>
public sealed class DrillVerdictTests
{
    private readonly SharedHistory _history = new();
    private long _clock;

    [Fact]
    public void A_read_of_an_overwritten_value_is_not_linearizable()
    {
        Record(ObjectRules.Create(Value("a")), Answer(201, "a", 1));
        Record(ObjectRules.Set("value", "b"), Answer(200, "b", 2));
        Record(ObjectRules.Read, Answer(200, "a", 1));

        Assert.StartsWith("the history of shared-1 is not linearizable", Assert.Single(_history.Finish().Violations),
            StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("a", 1)]
    [InlineData("b", 2)]
    public void A_write_without_a_response_may_have_happened_or_not(string read, long revision)
    {
        Record(ObjectRules.Create(Value("a")), Answer(201, "a", 1));
        Record(ObjectRules.Set("value", "b"), null);
        Record(ObjectRules.Read, Answer(200, read, revision));

        var result = _history.Finish();
        Assert.Equal((3, 1, 0), (result.Operations, result.Unanswered, result.Violations.Count));
    }

    [Fact]
    public void A_full_history_is_judged_only_with_the_operations_that_are_still_under_way()
    {
        var slow = _history.Begin();
        var create = Operation(slow, ObjectRules.Create(Value("a")), Answer(201, "a", 1));
        for (var i = 0; i < SharedHistory.OperationsPerObject; i++) Record(ObjectRules.Read, Answer(200, "a", 1));
        Assert.Equal("shared-2", Record(ObjectRules.Read, new ObjectAnswer(404, null, null, null)));
        _history.End(slow, create with { Returned = ++_clock });

        var result = _history.Finish();
        Assert.Equal((SharedHistory.OperationsPerObject + 2, 0), (result.Operations, result.Violations.Count));
    }

    [Fact]
    public void After_a_restore_the_clients_share_a_new_object()
    {
        Record(ObjectRules.Create(Value("a")), Answer(201, "a", 1));
        _history.RollBack();
        Record(ObjectRules.Read, new ObjectAnswer(404, null, null, null));

        Assert.Empty(_history.Finish().Violations);
    }

    [Fact]
    public void A_watch_must_report_each_change_once_and_in_order()
    {
        var watch = new WatchAudit();
        watch.Listed(10, new Dictionary<string, long>());
        foreach (var revision in (long[])[11, 11, 14, 13]) watch.Reported(WatchEventType.Modified, "a", revision);
        watch.Reported(WatchEventType.Bookmark, "", 20);

        Assert.Equal(2, watch.Duplicates);
        Assert.Equal(2, watch.CountMissed([9, 11, 12, 13, 14, 19]));
    }

    [Fact]
    public void A_watch_that_keeps_what_a_restore_has_removed_is_stale_until_it_lists_again()
    {
        var (watch, stored) = (new WatchAudit(), new Dictionary<string, long> { ["a"] = 5 });
        watch.Listed(10, stored);
        watch.Reported(WatchEventType.Added, "b", 11);
        Assert.False(watch.Matches(stored));

        watch.Listed(1000, stored);

        Assert.Equal((true, 1, 0), (watch.Matches(stored), watch.RepeatedLists, watch.CountMissed([11, 12])));
    }

    [Fact]
    public void Only_writes_between_a_backup_and_the_disaster_may_be_missing()
    {
        var ledger = new WriteLedger();
        for (var n = 0; n < 5; n++) ledger.Add(new Write(0, n), n, TimeSpan.FromSeconds(n), TimeSpan.FromSeconds(n + 0.1));
        ConfigMap[] stored =
            [new() { Metadata = new ObjectMeta { Name = "writes-0-0" }, Data = new Dictionary<string, string> { ["0"] = "" } }];
        Assert.Equal((4, 0), ledger.Missing(stored));

        ledger.RollBack(TimeSpan.FromSeconds(1.5), TimeSpan.FromSeconds(3.5));

        Assert.Equal((2, 2), ledger.Missing(stored));
    }

    private static ObjectState Value(string value) => ObjectState.Of([KeyValuePair.Create("value", value)]);

    private static ObjectAnswer Answer(int code, string value, long revision) => new(code, Value(value), "uid", revision);

    private ObjectOperation Operation(string name, Func<ObjectState?, Outcome> rule, ObjectAnswer? answer) => new()
    {
        Client = "client",
        Key = name,
        What = "call",
        Rule = rule,
        Called = ++_clock,
        Returned = answer is null ? null : ++_clock,
        Answer = answer,
    };

    private string Record(Func<ObjectState?, Outcome> rule, ObjectAnswer? answer)
    {
        var name = _history.Begin();
        _history.End(name, Operation(name, rule, answer));
        return name;
    }
}
