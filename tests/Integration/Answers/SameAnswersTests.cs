using MiniKube.Machinery.Hosting.Release;

namespace MiniKube.Integration.Tests.Answers;

[Trait("Part", "long")]
public sealed class SameAnswersTests
{
    private const int LeastPercent = 90;

    [Fact]
    public async Task AnswersThatWereThoseOfKubernetesStaySo()
    {
        var recording = Recording.Read();

        List<Difference> differences = await recording.ReplayAsync();

        HashSet<string> known = [.. await File.ReadAllLinesAsync(Difference.KnownFile)];
        Difference[] regressions = [.. differences.Where(d => !known.Contains(d.Request))];
        Assert.True(regressions.Length == 0,
            $"{regressions.Length} answers are no longer identical:\n{string.Join('\n', regressions.Take(20))}");
        Assert.InRange(100 - (100.0 * differences.Count / recording.Exchanges.Count), LeastPercent, 100);
    }

    [Fact]
    public async Task Emulating_the_previous_release_adds_no_difference()
    {
        var recording = Recording.Read(Recording.Emulated);

        List<Difference> differences = await recording.ReplayAsync();

        HashSet<string> known = [.. await File.ReadAllLinesAsync(Difference.KnownFile)];
        Assert.Equal($"{KubernetesVersion.Previous}", recording.Release);
        Assert.Equal("", string.Join('\n', differences.Where(d => !known.Contains(d.Request)).Take(20)));
    }

    [Fact]
    public async Task Odd_values_get_the_answers_of_Kubernetes()
    {
        var recording = Recording.Read(OddValues.Name);

        List<Difference> differences = await recording.ReplayAsync();

        Assert.Equal(OddValues.Requests().Select(r => r.Name), recording.Exchanges.Select(e => e.Request.Name));
        Assert.True(differences.Count == 0, string.Join('\n', differences));
    }
}
