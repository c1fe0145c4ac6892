using MiniKube.Testing.Comparing;
using MiniKube.Testing.Deciding;
using MiniKube.Testing.Evidence;
using MiniKube.Testing.Planning;

namespace MiniKube.Testing.Tests.Exploring;

/// <summary>The decisions of a run, without a cluster or a clock. See <see cref="RunScript"/>. The right end is the ConfigMap "a".
/// </summary>
public sealed class RunMachineTests
{
    private const string UntilScenario = """
        tick => StartOperator
        ready, done => AwaitRest 1s
        rest 1 => ForgetExits
        done => ReadSequence
        sequence 1 => RunScenario
        """;

    private static readonly ExploreOptions Options = new()
    {
        QuietPeriod = TimeSpan.FromSeconds(1),
        Patience = TimeSpan.FromSeconds(3),
        Timeout = TimeSpan.FromSeconds(60),
    };

    private static readonly Expectation Right = new(new(RunScript.Objects("a")));

    private static readonly Experiment First = new(Options);

    private static readonly Experiment Later = First with
    {
        Expected = Right,
        Pauses = [Right],
        Watches = true,
        HoldPeriod = TimeSpan.FromSeconds(2),
    };

    private static readonly Point Point = new(RunScript.User, IsStep: false, "patch", "configmaps", "", "default", "a");

    [Fact]
    public void The_first_run_learns_the_watches_and_waits_for_the_whole_patience() =>
        Assert.Equal(["configmaps"], new RunScript(First).Play("""
        tick => StartOperator
        done =>
        ready => ReadWatches
        watches 1 => AwaitRest 0.6s
        computing 0 => AwaitRest 0.6s
        rest 1 => ReadWatches
        watches 1 => SaveKeys
        done => AwaitRest 1s
        rest 1 => ForgetExits
        done => ReadSequence
        sequence 1 => RunScenario
        ended => AwaitRest 1s
        rest 2 => ReadObjects
        objects a => AwaitRest 1s
        rest 2 => AwaitRest 1s
        rest 2 => Finish a
        """).Run.Watched[0]);

    [Theory]
    [InlineData("exit, exit, exit =>\nexit => GiveUp")]
    [InlineData("+60s =>\n+1s => GiveUp")]
    public void The_first_run_gives_up_on_an_operator_that_does_not_start(string end) =>
        new RunScript(First).Play($"tick => StartOperator\ndone =>\n{end}");

    [Fact]
    public void A_later_run_ends_as_soon_as_it_has_the_expected_state() => Begun(Later).Play("""
        ended => AwaitRest 1s
        rest 2 => ReadObjects
        objects a => Finish a
        """);

    [Fact]
    public void Each_change_of_a_wrong_state_renews_the_patience() => Begun(Later).Play("""
        ended => AwaitRest 1s
        rest 2 => ReadObjects
        objects b => AwaitRest 1s
        rest 2 => AwaitRest 1s
        rest 3 => ReadObjects
        objects c => AwaitRest 1s
        rest 3 => AwaitRest 1s
        rest 3 => AwaitRest 1s
        rest 3 => Finish c
        """);

    [Fact]
    public void An_operator_that_computes_is_not_at_rest_and_the_next_step_waits() => Begun(Later).Play("""
        pause => AwaitRest 1s
        +14s, computing 2 => AwaitRest 1s
        +14s, computing 2 => AwaitRest 1s
        rest 3 => ReadObjects
        objects a => ReadSequence
        sequence 3 => Resume
        """);

    [Fact]
    public void An_operator_that_computes_for_the_whole_timeout_is_taken_never_to_stop() => Assert.True(Begun(Later).Play("""
        ended => AwaitRest 1s
        computing 2 => AwaitRest 1s
        +60s, computing 2 => ReadObjects
        objects a => Finish a
        """).Run.AlwaysComputes);

    [Fact]
    public void The_scenario_times_out_by_working_time_and_has_the_whole_timeout_after_each_pause() => Begun(Later).Play("""
        stall 600s =>
        +50s, pause => AwaitRest 1s
        +50s, rest 2 => ReadObjects
        objects a => ReadSequence
        sequence 2 => Resume
        +60s =>
        +1s => Cancel RunScenario, Finish ScenarioFailed
        """);

    [Theory]
    [InlineData("restless => Finish NeverAtRest")]
    [InlineData("exit, exit, exit, exit, exit =>\nexit => Cancel AwaitRest, Finish NeverAtRest")]
    public void Endless_writes_and_a_crash_loop_end_the_run(string end) => Begun(Later).Play($"ended => AwaitRest 1s\n{end}");

    [Fact]
    public void A_check_that_fails_is_asked_again_after_the_patience() =>
        Begun(Later with { Options = Options with { Check = (_, _) => Task.CompletedTask } }).Play("""
        ended => AwaitRest 1s
        rest 2 => ReadObjects
        objects a => RunCheck
        ended wrong => AwaitRest 1s
        rest 2 => AwaitRest 1s
        rest 2 => RunCheck
        ended wrong => Finish CheckFailed
        """);

    [Fact]
    public void A_crashed_operator_is_restarted_before_the_state_counts() => Begun(Later, TrialOf(Handling.Restart)).Play("""
        ended => AwaitRest 1s
        fired => StopOperator
        # The cluster is quiet only because the operator is down.
        down, rest 2 =>
        done => ReleaseFault
        done => StartOperator
        done =>
        ready => ReadSequence
        sequence 2 => AwaitRest 1s
        rest 2 => ReadObjects
        # The right state must last for the hold period.
        objects a => AwaitRest 1s
        rest 2 => Finish a
        """);

    [Fact]
    public void A_paused_operator_goes_on_when_Kubernetes_has_come_to_rest() => Begun(Later, TrialOf(Handling.Release)).Play("""
        fired => AwaitRest 2s
        computing 4 => AwaitRest 2s
        rest 5 => ReleaseFault
        done => ReadSequence
        """);

    [Fact]
    public void A_fault_ends_before_the_waits_of_the_scenario_time_out_even_on_a_slow_machine() =>
        Begun(Later, TrialOf(Handling.Release)).Play("""
        fired => AwaitRest 2s
        stall 9s =>
        stall 1s => Cancel AwaitRest, ReleaseFault
        """);

    [Fact]
    public void Between_two_steps_a_slow_machine_does_not_cut_a_fault_short() => Begun(Later, TrialOf(Handling.Release)).Play("""
        fired => AwaitRest 2s
        pause => AwaitRest 1s
        stall 60s =>
        +10s => Cancel AwaitRest, ReleaseFault
        """);

    [Fact]
    public void A_pause_that_comes_after_its_fault_has_given_up_is_an_ordinary_one() =>
        Assert.False(Begun(Later, TrialOf(Handling.Release) with { Spans = 0 }).Play("""
        fired => AwaitRest 2s
        rest 2 =>
        +3s => AwaitRest 2s
        rest 2 => ReleaseFault
        done => ReadSequence
        sequence 2 =>
        pause => AwaitRest 1s
        rest 3 => ReadObjects
        """).Run.HasSpannedStep);

    [Fact]
    public void A_missed_edit_lasts_until_the_next_step_has_been_taken()
    {
        var script = Begun(Later, TrialOf(Handling.ReleaseAndRelist) with { Spans = 0, MissesEdit = true }).Play("""
            fired => AwaitRest 2s
            pause => AwaitRest 5s
            rest 2 => Cancel AwaitRest, ReadSequence
            sequence 2 => Resume
            +1s => ReadWrites
            writes operator =>
            +1s => ReadWrites
            writes user => AwaitRest 2s
            rest 3 => ReadWatches
            watches 1 => ReleaseFault
            done => ReadWatches
            watches 1 =>
            +1s => ReadWatches
            watches 2 => ReadSequence
            """);

        Assert.Equal([new Pause(2, State: null)], script.Run.Pauses);
    }

    [Fact]
    public void A_confirming_run_gives_the_timers_of_the_operator_the_whole_horizon() =>
        Begun(Later with
        {
            IsConfirming = true,
            Options = Options with { Patience = Options.QuietPeriod, Horizon = TimeSpan.FromSeconds(70) },
        }).Play("""
            ended => AwaitRest 1s
            rest 2 => ReadObjects
            objects b => AwaitRest 1s
            +69s, rest 2 => AwaitRest 1s
            +1s, rest 2 => Finish b
            """);

    [Theory]
    [InlineData("a", true)]
    [InlineData("b", false)]
    public void A_confirming_run_that_ends_wrong_restarts_the_operator_and_keeps_its_wrong_state(string resynced, bool heals)
    {
        var confirming = Later with { IsConfirming = true, Options = Options with { Patience = Options.QuietPeriod } };
        var trial = new Trial("fault", Point, Handling.Release, Fault: null);

        var run = Begun(confirming with { HoldPeriod = TimeSpan.Zero }, trial).Play($"""
            fired, ended => AwaitRest 1s
            rest 2 => ReadObjects
            objects b => ReadSequence
            sequence 2 => StopOperator
            down, done => StartOperator
            done =>
            ready => AwaitRest 1s
            rest 3 => ReadObjects
            objects {resynced} => Finish b
            """).Run;

        Assert.Equal((heals, 2), (run.Heals, run.ResyncStart));
    }

    [Fact]
    public void The_fault_of_an_upgrade_counts_only_the_writes_of_the_new_operator() => Assert.Equal(7, Begun(Later).Play("""
        upgrade => StopOperator
        down, done => ReplaceOperator
        done => InjectTrial
        done => ReadSequence
        sequence 7 => StartOperator
        done =>
        ready => AwaitRest 1s
        rest 9 => ForgetExits
        done => Resume
        """).Run.UpgradeStart);

    [Fact]
    public void A_run_that_has_been_at_rest_for_a_while_is_idle()
    {
        var script = new RunScript(Later, noticesIdle: true).Play($"{UntilScenario}\n+3s => AwaitRest 3s\ncomputing 1 => AwaitRest 3s");

        Assert.False(script.Run.IsIdle);
        Assert.True(script.Play("rest 1 =>").Run.IsIdle);
    }

    private static Trial TrialOf(Handling handling) => new("fault", Point, handling, Fault.Unavailable(), "configmaps");

    private static RunScript Begun(Experiment experiment, Trial? trial = null) => new RunScript(experiment, trial).Play(UntilScenario);
}
