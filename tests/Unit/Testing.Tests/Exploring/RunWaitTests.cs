using MiniKube.Testing.Deciding;
using MiniKube.Testing.Planning;

namespace MiniKube.Testing.Tests.Exploring;

/// <summary>What a run waits for, and for how long. See <see cref="RunScript"/>. A fault may last 10 seconds.</summary>
public sealed class RunWaitTests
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
        Timeout = TimeSpan.FromSeconds(60),
        StepNames = ["apply a.yaml"],
    };

    private static readonly Experiment Later = new(Options)
    {
        Expected = new(new(RunScript.Objects("a"))),
        Watches = true,
        HoldPeriod = TimeSpan.FromSeconds(2),
    };

    private static readonly Point Point = new(RunScript.User, IsStep: false, "patch", "configmaps", "", "default", "a");

    [Fact]
    public void A_rewind_ends_at_its_limit_although_the_operator_needs_the_current_state_to_become_ready() =>
        new RunScript(Later, new Trial("fault", Point, Handling.Rewind, null, "configmaps")).Play(UntilScenario).Play("""
        ended => AwaitRest 1s
        rest 2 => ReadObjects
        objects a => AwaitRest 2s
        rest 2 => ReadWrites
        writes operator => InjectFault
        done => StopOperator
        down, done => ReleaseFault
        done => InjectFault
        done => StartOperator
        done =>
        # The limit begins when the operator has read the old state.
        +30s => ReadSequence
        fired, sequence 2 =>
        +9s =>
        +1s => ReleaseFault
        """);

    [Fact]
    public void A_loop_that_a_slow_machine_has_stretched_is_not_taken_for_rest_or_for_endless_computing() =>
        new RunScript(Later).Play(UntilScenario).Play("""
        ended => AwaitRest 1s
        computing 2 => AwaitRest 1s
        +30s, loop => AwaitRest 1s
        +30s, computing 2 => AwaitRest 1s
        +30s, loop => Finish NeverAtRest
        """);

    [Fact]
    public void A_run_says_what_it_waits_for()
    {
        var script = new RunScript(Later, new Trial("fault", Point, Handling.Release, Fault.HoldResponse()));

        Assert.Equal("the operator to become ready: it has not opened its watches", script.Play("tick => StartOperator\ndone =>").Awaits);
        Assert.Equal("the cluster to come to rest", script.Play("ready => AwaitRest 1s").Awaits);
        script.Play("rest 1 => ForgetExits\ndone => ReadSequence");
        Assert.Equal("the end of step 1, apply a.yaml", script.Play("sequence 1 => RunScenario").Awaits);
        Assert.Equal("the cluster to come to rest, which ends the fault", script.Play("fired => AwaitRest 2s").Awaits);
        script.Play("rest 2 => ReleaseFault\ndone => ReadSequence\nsequence 2 =>\nended => AwaitRest 1s\nrest 2 => ReadObjects");
        Assert.StartsWith("the operator to repair configmaps a;", script.Play("objects => AwaitRest 1s").Awaits, StringComparison.Ordinal);
    }
}
