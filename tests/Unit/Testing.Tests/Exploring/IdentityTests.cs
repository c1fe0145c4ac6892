using MiniKube.Testing.Comparing;
using MiniKube.Testing.Host.Journal;
using MiniKube.Testing.Protocol;
using Observation = MiniKube.Testing.Host.Observation;

namespace MiniKube.Testing.Tests.Exploring;

/// <summary>In a history, "step" is a write of the scenario, "+a" and "-a" create and delete a pod, and "k" marks a controller's write.
/// The letter stands for a generated name.</summary>
public sealed class IdentityTests
{
    [Theory]
    [InlineData("+b step -b +b", "+b step", "was not replaced")]
    [InlineData("+b step +c -b", "+d step", "was not replaced")]
    [InlineData("k+b step -b k+b", "k+b step", "was not replaced")]
    [InlineData("+b +c step -b +d", "+b +c step", "was not replaced")]
    [InlineData("step +b", "step +b -b +b", "was replaced needlessly")]
    [InlineData("step +b", "step +b -b +c", "was replaced needlessly")]
    [InlineData("step +b step -b +c", "step step +d", null)]
    [InlineData("step +b", "step +b +c -b", null)]
    [InlineData("step +b step", "step step +b", null)]
    [InlineData("+b +c step -b +d", "+b +c step -c +d", null)]
    [InlineData("step k+b", "step k+b k-b k+c", null)]
    public void Objects_are_compared_by_their_origins(string good, string bad, string? problem)
    {
        var (expected, state) = (new Expectation(new(After(good))), new State(After(bad)));

        Assert.Equal(problem, expected.DifferencesOf(state).Lines().SingleOrDefault()?.Split(':')[0]["pods default/a-* ".Length..]);
        Assert.Empty(expected.Learn(state).DifferencesOf(state));
    }

    [Fact]
    public void A_change_that_was_taken_back_unseen_needs_no_replacement() => Assert.Empty(
        new Expectation(new(After("+b step -b step +b"))).DifferencesOf(new(After("+b step step")) { MayHaveSkipped = true }));

    private static List<ObjectState> After(string history)
    {
        var (journal, names) = (new RequestJournal(TimeProvider.System), new HashSet<string>());
        foreach (var word in history.Split(' '))
        {
            var (verb, name) = (word[^2] switch { '+' => "create", '-' => "delete", _ => "patch" }, $"a-{new string(word[^1], 5)}");
            var user = word[0] switch { 's' => "ann", 'k' => "system:kube-controller-manager", _ => "operator" };
            var (isNew, code) = verb == "create" ? (true, 201) : (false, 200);
            journal.Add(new(user, "", verb, "pods", "", "default", name) { Changed = true, Code = code, GeneratedName = isNew });
            _ = isNew ? names.Add(name) : names.Remove(name);
        }

        var pods = names.Select(name => new Observation.SourceObject("pods", false, "default", name, [])).ToList();
        var origins = new Observation.Origins(journal, pods, new(pods, journal.Writes(), []), "operator", 0);
        return pods.ConvertAll(pod => new ObjectState("pods", "default", "a-*", [], origins.Of(pod)));
    }
}
