using MiniKube.Testing.Comparing;
using MiniKube.Testing.Protocol;
using MiniKube.Testing.Reporting;

namespace MiniKube.Testing.Tests.Exploring;

public sealed class ComparisonTests
{
    private static readonly HashSet<NoisyField> NoNoise = [];

    [Fact]
    public void Of_objects_with_one_name_the_most_similar_are_compared()
    {
        State Pods(params string[] images) =>
            new([.. images.Select(image => new ObjectState("pods", "default", "a-*", new() { ["image"] = image }))]);

        Assert.Empty(Pods("1", "2").DifferencesFrom(Pods("2", "1"), NoNoise));
        Assert.Equal(["pods default/a-*: found 2, expected 1"], Pods("1", "2").DifferencesFrom(Pods("2"), NoNoise).Lines());
        Assert.Equal(["pods default/a-*: image is 3, expected 1"], Pods("2", "3").DifferencesFrom(Pods("1", "2"), NoNoise).Lines());
    }

    [Fact]
    public void A_random_key_is_learned_as_noise()
    {
        State With(string path) => new([new ObjectState("widgets", "", "a", new() { [path] = "1" })]);

        var expected = new Expectation(With("status.members[m-3fa9c].up")).Learn(With("status.members[m-77b01].up"));

        Assert.Empty(expected.DifferencesOf(With("status.members[m-c0de5].up")));
        Assert.NotEmpty(expected.DifferencesOf(With("status.ready")));
    }

    [Fact]
    public void A_part_that_is_missing_as_a_whole_takes_one_line()
    {
        static State With(params string[] paths) => new([new ObjectState("widgets", "", "a", paths.ToDictionary(path => path, _ => "1"))]);

        var expected = With("metadata.labels.x", "metadata.labels.a.io/b", "metadata.labels.a.io/c", "status.ready", "status.urls.a",
            "status.urls.b", "status.urls.c.d", "status.urls.e");
        var actual = With("metadata.labels.x", "status.ready", "status.parts[a.io].size", "status.parts[a.io].type");

        Assert.Equal(
        [
            "widgets a: metadata.labels.a.io/b is missing, expected 1", "widgets a: metadata.labels.a.io/c is missing, expected 1",
            "widgets a: status.parts should not exist, with [a.io].size and [a.io].type",
            "widgets a: status.urls is missing, with a, b, c.d and 1 more",
        ], DamageLines.Of(actual.DifferencesFrom(expected, NoNoise)));
    }

    [Theory]
    [InlineData("true false true", true)]
    [InlineData("\"Running\" \"Pending\" \"Pending\"", true)]
    [InlineData("\"otter\" \"heron\" \"newt\"", false)]
    [InlineData("1 2 1", false)]
    [InlineData("\"db-0\" \"db-1\" \"db-0\"", false)]
    public void A_word_that_runs_repeat_shows_a_race_and_a_number_or_a_random_word_does_not(string values, bool isRace)
    {
        List<State> states = [.. values.Split(' ').Select(value => new State([new("widgets", "", "a", new() { ["status.x"] = value })]))];

        Assert.Equal(isRace, new Choices(states).In(states[1], new Expectation(states[0]), countsObjects: true).Any());
    }

    [Fact]
    public void A_random_key_does_not_hide_a_rare_condition()
    {
        static State With(params string[] paths) => new([new("widgets", "", "a", paths.ToDictionary(path => path, _ => "true"))]);

        State[] states = [With("metadata.labels.abc"), With("metadata.labels.def", "status.degraded"), With("metadata.labels.ghi")];

        Assert.Equal(["widgets a: status.degraded is true, expected nothing"],
            new Choices(states).In(states[1], new Expectation(states[0]), countsObjects: true).ToList().Lines());
    }

    [Theory]
    [InlineData("a hunter\"2, b", "a <secret>, b")]
    [InlineData("hunter\\\"2 hunter%222 aHVudGVyIjI=", "<secret> <secret> <secret>")]
    [InlineData("true hunter", "true hunter")]
    public void The_values_of_secrets_are_hidden_in_their_usual_forms(string text, string hidden)
    {
        var secrets = new SecretValues();
        secrets.AddText("hunter\"2");
        secrets.AddText("true");

        Assert.Equal(hidden, secrets.Hide(text));
    }

    [Fact]
    public void Between_steps_only_the_objects_that_vary_are_left_out()
    {
        State With(params string[] names) => new([.. names.Select(name => new ObjectState("pods", "", name, []))]);

        Assert.Equal(["pods a is missing"], new Expectation(With("a", "b")).Tolerate(With("a")).DifferencesOf(With()).Lines());
    }
}
