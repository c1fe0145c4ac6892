using MiniKube.Testing.Comparing;
using MiniKube.Testing.Deciding;
using MiniKube.Testing.Evidence;
using MiniKube.Testing.Exploring;
using MiniKube.Testing.Inputs;
using MiniKube.Testing.Planning;
using MiniKube.Testing.Protocol;
using MiniKube.Testing.Runs;

namespace MiniKube.Testing.Tests.Exploring;

/// <summary>Which faults a search plans, chooses and repeats.</summary>
public sealed class PlanTests
{
    private static readonly Outcome Scaling = Writes.RunOf(
        "user create widgets w", "operator create statefulsets.apps s", "system create pods s-0", "operator update widgets/status w",
        "user patch widgets w", "operator update statefulsets.apps s", "operator update widgets/status w",
        "user patch widgets w", "operator update statefulsets.apps s", "system create pods s-1") with
    {
        Pauses = [new(4, null), new(7, null)],
        Reads = [new(RunScript.User, "widgets") { Lists = 1, Watches = 1, OpenWatches = 1 }],
    };

    private static readonly List<Trial> All = [.. new TrialPlan(Scaling, Scaling).All()];

    [Fact]
    public void The_operator_is_paused_where_Kubernetes_has_work_and_misses_an_edit_that_another_follows() => Assert.Equal(
        [
            "pause after create statefulsets.apps default/s", "next edit right after create statefulsets.apps default/s",
            "next edit right after update statefulsets.apps default/s", "pause after update statefulsets.apps default/s #2",
            "missed edit at the scenario's patch widgets default/w",
        ],
        Names(new() { MoreOnly = ["missed *", "next *", "pause *"] }));

    [Fact]
    public void A_read_fails_once_after_each_step_and_again_once_it_finds_its_object()
    {
        var run = Writes.RunOf("user create widgets w", "operator create secrets s", "user patch widgets w");
        (int After, int Code)[] reads = [(0, 404), (1, 404), (1, 404), (2, 200), (2, 200), (3, 200)];
        var read = Writes.Of("operator get secrets s");
        run = run with { ReadRequests = [.. reads.Select(at => read with { Sequence = at.After, Code = at.Code, Changed = false })] };

        var trials = new TrialPlan(run, run).All().Where(trial => trial.Point.IsRead);

        Assert.Equal(
            [
                "error at get secrets default/s after ",
                "error at get secrets default/s #2 after the scenario's create widgets default/w",
                "error at get secrets default/s #3 after create secrets default/s",
                "error at get secrets default/s #4 after the scenario's patch widgets default/w",
            ],
            trials.Select(trial => $"{trial.Name} after {trial.After}"));
    }

    [Fact]
    public void Each_of_several_selectors_must_match() => Assert.StartsWith("ExploreOptions.Only \"typo\" matches no fault.",
        Assert.Throws<TestClusterException>(() => Names(new() { MoreOnly = ["crash *", "typo"] })).Message, StringComparison.Ordinal);

    [Fact]
    public void Shards_cover_each_fault_once_even_if_their_plans_differ()
    {
        var shards = Enumerable.Range(1, 3).Select(number => new ExploreOptions { Shard = new(number, 3) }).ToList();

        Assert.Equal(Names(new()).Order(StringComparer.Ordinal), shards.SelectMany(Names).Order(StringComparer.Ordinal));
        Assert.All(shards, shard => Assert.Equal(Names(shard).Where(name => name != All[0].Name),
            SearchPlan.Of(All[1..], shard).Attempts.Select(attempt => attempt.Trial.Name)));
        Assert.All(shards, shard => Assert.NotEmpty(Names(shard)));
    }

    [Fact]
    public void A_plan_says_which_faults_it_leaves_to_other_searches()
    {
        var crash = All.First(trial => trial.Name == "crash after create statefulsets.apps default/s");
        var passed = new Dictionary<string, PassedRun> { [crash.Key] = new(crash.Key, 1, [], []) };

        var plan = SearchPlan.Of(All, new() { Only = "crash after create *", Shard = new(1, 1), Passed = passed });

        Assert.True(Assert.Single(plan.Attempts).Outcome?.Fired);
        Assert.Equal(["Shard 1 of 1 has 1 of 1 fault.", "Not repeating 1 fault that passed in an earlier search."], plan.Notices);
    }

    [Fact]
    public void A_fault_keeps_its_key_if_its_write_gets_another_number()
    {
        Assert.Equal(KeyOfLast("b", "a"), KeyOfLast("c", "b", "a"));
        Assert.NotEqual(KeyOfLast("b", "a"), KeyOfLast("a", "a"), StringComparer.Ordinal);

        static string KeyOfLast(params string[] contents)
        {
            var run = Writes.RunOf([.. contents.Select(_ => "operator update widgets w")]);
            run = run with { Writes = [.. run.Writes.Zip(contents, (write, content) => write with { Content = content })] };
            return new TrialPlan(run, run).All().Last().Key;
        }
    }

    [Fact]
    public void An_upgrade_has_a_crash_at_each_write_of_the_new_operator()
    {
        var run = Scaling with { UpgradeStart = 8 };

        Assert.Equal(["crash after update statefulsets.apps default/s"], new TrialPlan(run, run).All().Select(trial => trial.Name));
        Assert.Empty(FaultChoice.Select([], new() { UpgradeStep = 3 }));
        Assert.Empty(FaultChoice.Select(All, new() { UpgradeStep = 3, Only = FaultChoice.Upgrade }));
    }

    [Fact]
    public void The_same_damage_in_another_namespace_is_the_same_finding()
    {
        ObjectState[] good = [Copy("a"), Copy("b"), Copy("b") with { Name = "other" }];
        var experiment = new Experiment(new()) { Expected = new(new(good)) };

        Assert.Equal(GroupWithout(good[0]), GroupWithout(good[1]));
        Assert.Equal(GroupWithout(good[0]), GroupWithout(good[0], good[1]));
        Assert.NotEqual(GroupWithout(good[1]), GroupWithout(good[2]), StringComparer.Ordinal);

        static ObjectState Copy(string namespaceName) => new("secrets", namespaceName, "copy", []);
        string GroupWithout(params ObjectState[] missing) => experiment.GroupOf(Scaling with { State = new([.. good.Except(missing)]) });
    }

    /// <summary>The widget is removed at revision 11. Its entry is written after that of the garbage collector, and says 13.</summary>
    [Fact]
    public void A_rewind_goes_to_before_a_removal_that_the_journal_has_recorded_late()
    {
        List<JournalEntry> writes = [.. Writes.All("user delete widgets w", "system delete pods p", "operator update widgets w")
            .Zip([10L, 12, 13], (write, revision) => write with { Revision = revision })];

        Assert.Equal(10, Rewinding.RevisionBefore(writes[2], writes));
    }

    [Theory]
    [InlineData("claims", true)]
    [InlineData("services", false)]
    public void A_repeated_run_settles_a_suspect_only_if_it_damages_one_of_the_same_objects(string resource, bool settles)
    {
        var first = new WrongState([new MissingObject(new("claims", "default", "a"))]);
        Difference[] damage =
            [new MissingObject(new("services", "default", "b")), new WrongField(new(resource, "default", "a"), "status.phase", "1", "2")];

        Assert.Equal(settles, new WrongState(damage, Step: 1).Resembles(first));
    }

    [Theory]
    [InlineData("a", "a a a")]
    [InlineData("ab", "a b a")]
    [InlineData("abcde", "a b cde")]
    public void Each_suspect_is_repeated_before_its_group_counts_as_unconfirmed(string group, string rounds) =>
        Assert.Equal(rounds.Split(' '),
            Enumerable.Range(0, 3).Select(round => string.Concat(Confirmation.ToRepeat(group.ToList(), round))));

    /// <summary>Each letter is an attempt: it works, stalls, times out, gets an odd error, or finds that the operator is broken.</summary>
    [Theory]
    [InlineData("ttw", null)]
    [InlineData("ssw", null)]
    [InlineData("sss", null)]
    [InlineData("sow", null)]
    [InlineData("o", "odd")]
    [InlineData("sb", "broken")]
    [InlineData("tttttttt", "MiniKube could not finish a run in 8 attempts: slow")]
    public async Task A_run_is_repeated_only_for_reasons_of_ours(string attempts, string? error)
    {
        var (left, notices) = (new Queue<char>(attempts), new List<string>());

        var thrown = await Record.ExceptionAsync(() => new Repeater(notices.Add) { Pause = TimeSpan.Zero }.RunAsync("a run",
            () => left.Dequeue() switch
            {
                't' => throw new TimeoutException("slow"),
                'o' => throw new TestClusterException("odd"),
                'b' => throw new SearchException("broken"),
                var letter => Task.FromResult(letter),
            }, letter => letter == 's' ? Repeater.MaxAttemptsIfPassed : 1, CancellationToken.None));

        Assert.Equal((error, 0, attempts.Length - 1), (thrown?.Message, left.Count, notices.Count));
    }

    private static IEnumerable<string> Names(ExploreOptions options) =>
        SearchPlan.Of(All, options).Attempts.Select(attempt => attempt.Trial.Name);
}
