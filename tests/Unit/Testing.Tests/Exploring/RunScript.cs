using System.Globalization;
using MiniKube.Testing.Comparing;
using MiniKube.Testing.Deciding;
using MiniKube.Testing.Planning;
using MiniKube.Testing.Protocol;

namespace MiniKube.Testing.Tests.Exploring;

/// <summary>Plays a script against a <see cref="RunMachine"/>. Each line is <c>INPUTS => EFFECTS</c>, and a line with <c>#</c> is a
/// comment. The inputs are changes of the situation, and at most one reply or call, which comes last.</summary>
/// <remarks>Changes: <c>+2s</c> passes time, <c>stall 60s</c> passes only real time, and <c>ready</c>, <c>down</c>, <c>exit</c> and
/// <c>fired</c> are about the operator and the fault. A reply goes to the oldest outstanding effect that it can answer.</remarks>
internal sealed class RunScript
{
    public const string User = "operator";

    private readonly RunMachine _machine;
    private readonly List<Effect> _outstanding = [];
    private Situation _situation = new(User);

    public RunScript(Experiment experiment, Trial? trial = null, bool noticesIdle = false)
    {
        Run = new(experiment, trial, start: 0, waitTimeout: TimeSpan.FromSeconds(40)) { IsIdle = !noticesIdle };
        _machine = new(Run);
    }

    public RunState Run { get; }

    public string Awaits => _machine.Awaits;

    /// <summary>A ConfigMap for each name.</summary>
    public static List<ObjectState> Objects(params string[] names) =>
        [.. names.Select(name => new ObjectState("configmaps", "", name, []))];

    public RunScript Play(string script)
    {
        var expected = script.Split('\n').Where(line => line is not ([] or ['#', ..])).ToList();
        List<string> actual = [];
        foreach (var line in expected)
        {
            var inputs = line.Split("=>")[0];
            actual.Add($"{inputs}=> {string.Join(", ", Take(inputs.Split(',', StringSplitOptions.TrimEntries)))}".TrimEnd());
            Assert.True(actual[^1] == line, $"{string.Join('\n', actual)}\nbut the script has\n{line}");
        }

        return this;
    }

    private IEnumerable<string> Take(string[] inputs)
    {
        foreach (var input in inputs) _situation = Changed(input.Split(' '));
        var words = inputs[^1].Split(' ');
        var effects = CallOf(words) is { } call ? _machine.Receive(_situation, call)
            : ReplyOf(words) is { } reply ? _machine.Receive(_situation, TakeEffectFor(reply), reply)
            : _machine.Tick(_situation);
        foreach (var effect in effects)
        {
            if (effect is Cancel cancel) _outstanding.RemoveAll(other => ReferenceEquals(other, cancel.Effect));
            else if (effect is not (Resume or Finish or GiveUp)) _outstanding.Add(effect);
        }

        return effects.Select(Describe);
    }

    private Situation Changed(string[] words) => words switch
    {
        [['+', .. var time]] => _situation with { Now = _situation.Now + Time(time), Elapsed = _situation.Elapsed + Time(time) },
        ["stall", var time] => _situation with { Elapsed = _situation.Elapsed + Time(time) },
        ["ready" or "down"] => _situation with { IsReady = words[0] == "ready" },
        ["exit"] => _situation with { IsReady = false, Exits = [.. _situation.Exits, "panic"] },
        ["fired"] => _situation with { HasFired = true },
        _ => words is ["tick"] || CallOf(words) is not null || ReplyOf(words) is not null ? _situation
            : throw new FormatException($"unknown input {string.Join(' ', words)}"),
    };

    private static ScenarioCall? CallOf(string[] words) => words switch
    {
        ["pause"] => new PauseCall(),
        ["upgrade"] => new UpgradeCall(),
        _ => null,
    };

    private static Reply? ReplyOf(string[] words) => words switch
    {
        ["done"] => new Done(),
        ["rest" or "computing", var sequence] => new Rested(new(true, Number(sequence), null), IsComputing: words[0] == "computing"),
        ["loop"] => new Rested(new(true, 0, null), IsComputing: true, Loop: new(User, "update", "widgets")),
        ["restless"] => new Rested(new(false, 0, "writes go on")),
        ["sequence", var sequence] => new SequenceRead(Number(sequence)),
        ["objects", .. var names] => new ObjectsRead(Objects(names)),
        ["watches", var count] => new WatchesRead([new(User, "configmaps") { Watches = Number(count), OpenWatches = 1 }]),
        ["writes", .. var users] => new WritesRead([.. users.Select(user => Writes.Of($"{user} patch configmaps a"))]),
        ["ended", .. var problem] => new Ended(problem.FirstOrDefault()),
        _ => null,
    };

    private Effect TakeEffectFor(Reply reply)
    {
        var index = _outstanding.FindIndex(effect => reply.GetType() == effect switch
        {
            AwaitRest => typeof(Rested),
            ReadSequence => typeof(SequenceRead),
            ReadObjects => typeof(ObjectsRead),
            ReadWatches => typeof(WatchesRead),
            ReadWrites => typeof(WritesRead),
            RunScenario or RunCheck => typeof(Ended),
            _ => typeof(Done),
        });
        Assert.True(index >= 0, $"nothing waits for {reply}");
        var found = _outstanding[index];
        _outstanding.RemoveAt(index);
        return found;
    }

    private static string Describe(Effect effect) => effect switch
    {
        AwaitRest wait => FormattableString.Invariant($"AwaitRest {wait.Quiet.TotalSeconds}s"),
        Cancel cancel => $"Cancel {cancel.Effect.GetType().Name}",
        Resume resume => $"Resume {resume.Problem}".TrimEnd(),
        Finish { Failure: { } failure } => $"Finish {failure.Kind}",
        Finish finish => $"Finish {string.Join(' ', finish.State!.Objects.Select(item => item.Name))}",
        _ => effect.GetType().Name,
    };

    private static TimeSpan Time(string text) => TimeSpan.FromSeconds(double.Parse(text.TrimEnd('s'), CultureInfo.InvariantCulture));

    private static long Number(string text) => long.Parse(text, CultureInfo.InvariantCulture);
}
